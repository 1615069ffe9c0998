package io.nokv.kv;

import io.nokv.base.port.Ports;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.staged.StagedCommit;
import java.util.function.Function;

/**
 * The ability of a store to commit transactions that do not fit into memory.
 *
 * @param begin starts the commit of a transaction that has read at the given version and holds it
 */
public record Staging(KvOptions options, Ports ports, Function<Timestamp, StagedCommit> begin) {}
