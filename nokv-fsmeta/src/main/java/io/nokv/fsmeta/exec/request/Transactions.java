package io.nokv.fsmeta.exec.request;

import io.nokv.base.port.AdmissionControl;
import io.nokv.base.port.AdmissionControl.Priority;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FinishChanges;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.ResponseLimit;
import io.nokv.fsmeta.exec.change.BatchSetup;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.ChangeSets;
import io.nokv.fsmeta.exec.change.FileReplacement;
import io.nokv.fsmeta.exec.change.ImpliedDirectories;
import io.nokv.fsmeta.exec.change.SiblingBatch;
import io.nokv.fsmeta.exec.journal.Claims;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.DirectoryCache;
import io.nokv.fsmeta.exec.read.EntryScan;
import io.nokv.fsmeta.exec.read.MountScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.read.ReadViews;
import io.nokv.fsmeta.exec.request.AttemptLoop.Scope;
import io.nokv.fsmeta.exec.request.AttemptLoop.Work;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.Attempts.Done;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs one or several operations as one transaction until it commits, once per request id: the answers are written with
 * the changes, and a request that finds its answers there gives them again. Thread-safe.
 */
public final class Transactions {
    /** A longer transaction rarely stays in one region, and would lose more work than the request for a version costs. */
    private static final int MAX_SPECULATIVE_STEPS = 3;
    /** The size with which a step is admitted: about the heap of its request, rows, event and result. Long values count at the commit. */
    private static final long BYTES_PER_STEP = 1 << 10;

    /** The answers of a run, and the version they were given at when an earlier run gave them. */
    private record Answers(List<MutationResult> results, long earlierVersion) {}

    private final Ports ports;
    private final TxnRunner runner;
    private final ExecutorOptions options;
    private final long asyncLeader;
    private final ExecutorCounters counters;
    private final AttemptLoop loop;
    private final Mounts mounts;
    private final EarlierAnswers earlierAnswers;
    private final AsynchronousChanges asynchronous;
    private final Function<View, NamespaceView> views;
    private final DirectoryCache directories;
    private final Claims claims;

    public Transactions(TxnRunner runner, ExecutorOptions options, ReadViews reads, ExecutorCounters counters,
            Attempts attempts, Mounts mounts, EarlierAnswers earlierAnswers, AsynchronousChanges asynchronous,
            ChangeSets changeSets, Function<View, NamespaceView> views, DirectoryCache directories, Claims claims) {
        this.ports = changeSets.ports;
        this.claims = claims;
        this.runner = runner;
        this.options = options;
        this.asyncLeader = reads.asyncLeader();
        this.counters = counters;
        this.loop = new AttemptLoop(runner, reads, counters, attempts, asynchronous, changeSets);
        this.mounts = mounts;
        this.earlierAnswers = earlierAnswers;
        this.asynchronous = asynchronous;
        this.views = views;
        this.directories = directories;
    }

    public List<MutationResult> run(List<? extends Operation> steps, RequestId id) {
        if (steps.size() > NamespaceLimits.MAX_STEPS) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "transaction of " + steps.size() + " steps exceeds the limit of " + NamespaceLimits.MAX_STEPS);
        }
        long bytes = BYTES_PER_STEP * steps.size();
        if (!ports.admission().isBulk(bytes)) {
            return runCall(steps, false, id);
        }
        return ports.admission().run(Priority.CALL, bytes,
                CallContext.current().isRetry() ? AdmissionControl.FIRST : id,
                () -> asLongWork(() -> runCall(steps, false, id)));
    }

    /** Runs a call where it does not keep heartbeats and short calls from their threads. */
    private <T> T asLongWork(Supplier<T> call) {
        Scheduler scheduler = ports.scheduler();
        if (scheduler.mayWorkLong()) {
            return call.get();
        }
        CallContext context = CallContext.current();
        Promise<T> result = scheduler.promise();
        scheduler.executeLong("bulk-transaction", () -> {
            try {
                result.complete(context.call(call));
            } catch (RuntimeException | Error e) {
                result.fail(e);
            }
        });
        return result.await();
    }

    /** A rename of a directory; NOT_A_DIRECTORY when the source is something else at the moment of the change. */
    public MutationResult renameSubtree(Mutation.Rename rename, RequestId id) {
        return runCall(List.of(rename), true, id).getFirst();
    }

    private List<MutationResult> runCall(List<? extends Operation> steps, boolean subtree, RequestId id) {
        long leader = CallContext.current().asyncLeader();
        Scope scope = steps.size() <= MAX_SPECULATIVE_STEPS ? Scope.SHORT_CALL : Scope.CALL;
        if (leader == 0 || leader == ReadViews.ALWAYS_DURABLE) {
            return runOnce(steps, subtree, id, null, scope);
        }
        if (leader != asyncLeader) {
            throw new NamespaceException(Reason.VERSION_TOO_OLD,
                    "the server has restarted or failed over, so the token " + leader
                            + " for asynchronous commits is no longer valid; call Sync to get a new token");
        }
        if (runner.syncsOnDemand() && steps.stream().allMatch(Transactions::opensOrCloses)) {
            List<MutationResult> results = runOnce(steps, subtree, id, null, Scope.HANDLES);
            if (!results.isEmpty() && runner.ordered().version() < results.getFirst().version()) {
                // An earlier commit is not in the log yet, and the caller's next read must see this one.
                runner.viewAt(results.getFirst().version());
            }
            return results;
        }
        return asynchronous.make(early -> runOnce(steps, subtree, id, early, scope));
    }

    /** Returns whether a step only opens or closes a file. */
    public static boolean opensOrCloses(Operation step) {
        Operation change = step instanceof MayFail(Mutation mutation) ? mutation : step;
        return change instanceof Mutation.Open || change instanceof Mutation.Close;
    }

    /**
     * Runs the steps unless a request with this ID already has.
     *
     * @param early receives the results before they are durable, if possible; may be null
     */
    private List<MutationResult> runOnce(List<? extends Operation> steps, boolean subtree, RequestId id,
            Consumer<List<MutationResult>> early, Scope scope) {
        byte[] digest = id == null ? null : RequestDigest.of(steps, subtree);
        Done<Answers> done;
        try {
            done = loop.run(new Work<>(changes -> answer(changes, steps, subtree, id, digest),
                    answers -> answers.earlierVersion != 0,
                    early == null
                            ? null
                            : (answers, version) -> early.accept(ResultCodec.committed(answers.results, version)),
                    scope, ChangeSet::commit));
        } catch (NamespaceException e) {
            // VERSION_TOO_OLD asks the caller to send the same request again.
            if (id == null || steps.isEmpty() || !CallContext.current().isRetry() || !e.reason().isConclusive()
                    || e.reason() == Reason.VERSION_TOO_OLD) {
                throw e;
            }
            done = storeRejection(e, steps.getFirst(), id, digest);
        }
        if (done.value().earlierVersion != 0) {
            runner.awaitReplicated();
            counters.answersRemembered.increment();
            return ResultCodec.committed(done.value().results, done.value().earlierVersion);
        }
        counters.changes.increment();
        return ResultCodec.committed(done.value().results, done.version());
    }

    /**
     * Stores the rejection of a retry under its id and throws it. An earlier attempt that is still running then conflicts on that row and finds the
     * rejection.
     *
     * @return the results of an earlier attempt that has committed meanwhile
     */
    private Done<Answers> storeRejection(NamespaceException rejection, Operation first, RequestId id, byte[] digest) {
        Done<Answers> done = loop.run(new Work<>(changes -> {
            RememberedAnswers remembered = new RememberedAnswers(changes.txn, mounts.number(changes.txn, first.mount()),
                    first, id, digest);
            RememberedAnswers.Found earlier = remembered.find(earlierAnswers);
            if (earlier != null) {
                return new Answers(earlier.results(), earlier.version());
            }
            remembered.remember(rejection, options.requestTtlMillis());
            return new Answers(List.of(), 0);
        }, answers -> answers.earlierVersion != 0, null, Scope.PART, ChangeSet::commit));
        if (done.value().earlierVersion == 0) {
            throw rejection;
        }
        return done;
    }

    /** Runs {@code body} in one transaction after the other until one commits. */
    public <T> Done<T> run(Function<ChangeSet, T> body) {
        return loop.run(new Work<>(body, _ -> false, null, Scope.PART, ChangeSet::commit));
    }

    /**
     * Runs a transaction that may be as large as one of SQL. The body calls {@link ChangeSet#limitMemory} between its steps.
     *
     * @param isAbandoned tests whether a result of the body ends the call without a commit
     * @param tick runs regularly while the writes are staged. An exception from it ends the call without a commit
     */
    public <T> Done<T> runLarge(Function<ChangeSet, T> body, Predicate<T> isAbandoned, Runnable tick) {
        return loop.run(new Work<>(body, isAbandoned, null, Scope.PART, changes -> {
            CommitOutcome failure = changes.stage(tick);
            return failure != null ? failure : changes.commit();
        }));
    }

    private Answers answer(ChangeSet changes, List<? extends Operation> steps, boolean subtree, RequestId id,
            byte[] digest) {
        RememberedAnswers remembered = id == null || steps.isEmpty()
                ? null
                : new RememberedAnswers(changes.txn, mounts.number(changes.txn, steps.getFirst().mount()),
                        steps.getFirst(), id, digest);
        RememberedAnswers.Found earlier = remembered == null ? null : remembered.find(earlierAnswers);
        if (earlier != null) {
            return new Answers(earlier.results(), earlier.version());
        }
        List<MutationResult> results = new ArrayList<>(steps.size());
        BatchSetup.before(changes, steps);
        changes.expectSteps(steps);
        GuardedSteps guarded = new GuardedSteps(changes, views);
        long[] resultBytes = {0};
        Consumer<Operation> single = step -> {
            results.add(step(changes, guarded, steps.size(), step, subtree, results));
            if (remembered != null) {
                // The commit stores the results too.
                resultBytes[0] += ResultCodec.minBytes(results.getLast());
                changes.requireCommittable(resultBytes[0]);
            }
        };
        if (guarded.isUnrestricted()) {
            SiblingBatch.applyAll(changes, StepReferences.withKnownParents(steps, results), results, () -> {}, single);
        } else {
            SiblingBatch.applyChecked(changes, StepReferences.withKnownParents(steps, results), results, single);
        }
        if (CallContext.current().omitsFileEntries() && !results.isEmpty()) {
            // A client learns its route from the first result.
            results.subList(1, results.size()).replaceAll(ResultCodec::withoutFile);
        }
        ResponseLimit limit = CallContext.current().responseLimit();
        if (limit != null) {
            // The version is not known yet. Every real one has the same encoded length as this one.
            limit.check(ResultCodec.committed(results, Long.MAX_VALUE));
        }
        if (remembered != null) {
            remembered.remember(results, options.requestTtlMillis());
            changes.requireCommittable(0);
        }
        return new Answers(results, 0);
    }

    private MutationResult step(ChangeSet changes, GuardedSteps guarded, int steps, Operation step, boolean subtree,
            List<MutationResult> before) {
        try {

            if (step instanceof Change change && change.mayFail()) {
                return attempt(changes, guarded, change, before);
            }
            Operation resolved = StepReferences.resolve(step, before);
            return switch (resolved) {
                case Mutation mutation -> guarded.run(mutation, () -> changes.applyOfClient(mutation, subtree));
                case MayFail m -> attempt(changes, guarded, m.mutation(), before);
                case Change change -> {
                    Mutation mutation = prepare(changes, guarded, change);
                    yield guarded.run(mutation, () -> applyPrepared(changes, change, mutation));
                }
                case Query.LookupPath l ->
                    read(new PathResolver(changes, guarded, directories, l.mount()).entry(l.path()));
                case Query.Require r ->
                    read(new PathSteps(new PathResolver(changes, guarded, directories, r.mount())).require(r));
                case Query.Lookup l -> lookup(changes, guarded, l);
                case FinishChanges finish -> guarded.run(finish, () -> {
                    claims.finish(changes.txn, finish);
                    changes.requireNotTooLarge();
                    return read(null);
                });
                case Query.GetAttr g ->
                    guarded.run(g, () -> read(mounts.reads(changes.txn, g.mount()).entryOf(g.inode())));
            };
        } catch (NamespaceException e) {
            if (steps == 1) {
                throw e;
            }
            throw e.inStep(before.size());
        }
    }

    private MutationResult lookup(ChangeSet changes, GuardedSteps guarded, Query.Lookup lookup) {
        return guarded.run(lookup, () -> {
            NamespaceReads reads = mounts.reads(changes.txn, lookup.mount());
            Permissions.ofCall(reads, lookup.parent(), Permissions.SEARCH);
            return read(reads.lookup(lookup.parent(), lookup.name()));
        });
    }

    private Mutation prepare(ChangeSet changes, GuardedSteps guarded, Change change) {
        return new PathSteps(new PathResolver(changes, guarded, directories, change.mount())).prepare(change);
    }

    /** Applies the mutation to which a step has been reduced. If it fails, the caller rolls the step back. */
    private static MutationResult applyPrepared(ChangeSet changes, Operation step, Mutation mutation) {
        if (step instanceof Change change) {
            if (change.replaces() && mutation instanceof Mutation.Create create) {
                return FileReplacement.apply(changes, create);
            }
            if (change.parents() != null && mutation instanceof Mutation.RemoveDir remove) {
                ImpliedDirectories.require(changes, remove, change.parents());
            } else if (change.parents() != null && mutation instanceof Mutation.RemoveSubtree remove) {
                ImpliedDirectories.require(changes, remove, change.parents());
            }
        }
        return changes.applyOfClient(mutation, false);
    }

    /** Runs a mutation or a {@link Change} that may fail. A rejection leaves the transaction as it was. */
    private MutationResult attempt(ChangeSet changes, GuardedSteps guarded, Operation step,
            List<MutationResult> before) {
        ChangeSet.Mark mark = step instanceof Change ? changes.mark() : null;
        Operation resolved = step;
        try {
            resolved = StepReferences.resolve(step, before);
            Mutation change = resolved instanceof Change byPath
                    ? prepare(changes, guarded, byPath)
                    : (Mutation) resolved;
            resolved = change;
            return guarded.run(change, () -> applyPrepared(changes, step, change));
        } catch (NamespaceException e) {
            if (e.reason().retryable()) {
                throw e;
            }
            counters.refusals.increment();
            if (mark != null) {
                changes.rollbackTo(mark);
            }
            if (e.reason() == Reason.NOT_EMPTY) {
                switch (resolved) {
                    case Mutation.RemoveDir r -> keepEntry(changes, r.mount(), r.parent(), r.name());
                    case Mutation.Rename r -> keepEntry(changes, r.toMount(), r.toParent(), r.toName());
                    default -> {}
                }
            }
            Entry there = resolved instanceof Mutation.Create create && e.reason() == Reason.ALREADY_EXISTS
                    ? lookup(changes, guarded, new Query.Lookup(create.mount(), create.parent(), create.name())).entry()
                    : null;
            return new MutationResult(0, there, null, false,
                    new MutationResult.Refusal(e.reason(), e.getMessage()));
        }
    }

    /**
     * The directory was not empty, and at the commit it is not either: of two clients that each remove the last entry but the other's, and then the
     * directory if they can, one does it.
     */
    private void keepEntry(ChangeSet changes, String mount, long parent, FileName name) {
        NamespaceReads reads = mounts.reads(changes.txn, mount);
        long directory = reads.lookup(parent, name).inode();
        try (MountScan entries = EntryScan.dentries(reads, EntryRange.of(directory))) {
            if (entries.next()) {
                changes.txn.check(entries.key());
            }
        }
    }

    private static MutationResult read(Entry entry) {
        return new MutationResult(0, entry, null, false);
    }
}
