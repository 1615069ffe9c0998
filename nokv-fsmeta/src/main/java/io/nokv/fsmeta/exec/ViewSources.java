package io.nokv.fsmeta.exec;

import io.nokv.base.memory.MemoryPool;
import io.nokv.fsmeta.exec.change.LiveSessions;
import io.nokv.fsmeta.exec.change.TrashKnowledge;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.exec.content.Horizons;
import io.nokv.fsmeta.exec.content.LabelledVersions;
import io.nokv.fsmeta.exec.journal.Claims;
import io.nokv.fsmeta.exec.journal.JournalReads;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.quota.Quotas;
import io.nokv.fsmeta.exec.read.AncestorCache;
import io.nokv.fsmeta.exec.read.DirectoryCache;
import io.nokv.fsmeta.exec.snapshot.Snapshots;
import io.nokv.fsmeta.exec.table.TableCounters;
import io.nokv.fsmeta.exec.table.UnpublishedSpaces;
import io.nokv.fsmeta.exec.totals.SubtreeTotals;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The tables through which an {@link ExecutorView} reads the state of mounts. */
record ViewSources(Mounts mounts, Quotas quotas, Snapshots snapshots, TrashKnowledge trash, DirectoryCache directories,
        AncestorCache ancestors, LiveSessions sessions, Horizons horizons, SubtreeTotals totals,
        AtomicReference<@Nullable ColumnCache> columns, MemoryPool prefetchMemory, JournalReads journals,
        Claims claims, TxnRunner runner, TableCounters tableCounters, UnpublishedSpaces unpublished,
        LabelledVersions labelled) {}
