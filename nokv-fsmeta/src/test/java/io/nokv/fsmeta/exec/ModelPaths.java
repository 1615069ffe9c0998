package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.watch.FeedEvent;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The random calls by path and under conditions of a {@link ModelClient}. Each must be right in the state just before its commit. */
record ModelPaths(ModelClient client) {
    private static final long SPARE_GROUP = 1L << 31;

    /** The end of a walk: the inode, or the directory in which the walk stopped, with the names that are left. */
    private record Walk(long inode, List<FileName> rest, @Nullable Reason reason) {}

    void one() {
        if (client.oneIn(5)) {
            stat();
            return;
        }
        Change change = withConditions(change());
        CallContext context = CallContext.of(client.identity()).withEra(client.era());
        ModelHistory.Call call = client.call(change.conditions().isEmpty() ? "ByPath" : "Conditional", change, context,
                () -> client.namespace.apply(change, null));
        if (call.answer instanceof MutationResult result) {
            call.version = result.version();
            call.effect = (state, commit) -> {
                Iterator<Long> numbers = commit.events().stream()
                        .filter(event -> event.kind() == WatchEvent.Kind.CREATED).map(FeedEvent::inode).iterator();
                long before = commit.rows().isEmpty() ? commit.version() : commit.version() - 1;
                assertEquals(Set.of(), apply(state, change, context, numbers::next, before));
            };
            client.learn(result.entry());
        } else {
            // Allowed: attempts-exhausted, versions-of-inodes
            call.witness = state -> call.exhaustedAttempts()
                    || rejections(state, change, context, call.to).contains(call.answer)
                    || rejections(state, change, context, 0).contains(call.answer);
        }
    }

    /** Exchanges two directories in the root, which changes the meaning of most paths that are being resolved. */
    void exchangeAncestors() {
        new ModelChanges(client).run("Exchange", List.of(new Mutation.Rename(MOUNT, ROOT, FileName.of("n"), MOUNT, ROOT,
                FileName.of("o"), RenameMode.EXCHANGE)), CallContext.PLAIN.withEra(client.era()));
    }

    private Set<Reason> rejections(ModelState state, Change change, CallContext context, long versionsAt) {
        AtomicLong group = new AtomicLong(SPARE_GROUP);
        return apply(state.copy(), change, context, () -> Inodes.directory(group.incrementAndGet()), versionsAt);
    }

    private void stat() {
        EntryPath path = path();
        Identity who = client.identity();
        client.read("Stat", path, who,
                () -> ModelState.text(client.namespace.stat(MOUNT, path, 0).entry().attributes()),
                state -> {
                    Walk walk = walk(state, path, who);
                    return walk.reason() != null ? walk.reason() : ModelState.text(state.fs.attributes(walk.inode()));
                });
    }

    /** Returns a path that often leads through existing directories, which the other clients then rename, remove or protect. */
    private EntryPath path() {
        if (!client.oneIn(3)) {
            try (NamespaceView view = client.namespace.view(0)) {
                String known = new String(view.pathOf(MOUNT, client.directory()), StandardCharsets.UTF_8);
                if (known.length() > 1 && !known.startsWith("/.trash")) {
                    return EntryPath.of(client.oneIn(4) ? known : known + "/" + client.name());
                }
            } catch (NamespaceException _) {
                // The directory is gone.
            }
        }
        String names = Stream.generate(client::name).limit(1L + client.dice(3)).map(FileName::toString)
                .collect(Collectors.joining("/"));
        return EntryPath.of("/" + names);
    }

    private Change change() {
        Change change = switch (client.dice(10)) {
            case 0, 1 -> Change.create(MOUNT, path(), NewInode.directory(0777));
            case 2, 3 -> Change.create(MOUNT, path(), NewInode.file(0666));
            case 4, 5 -> Change.rename(MOUNT, path(), path(), client.any(List.of(RenameMode.values()), null));
            case 6 -> Change.link(MOUNT, path(), path());
            case 7 -> Change.unlink(MOUNT, path());
            case 8 -> Change.removeDir(MOUNT, path());
            default -> Change.of(chmod(0, client.any(List.of(0777, 0777, 0700), 0))).at(path());
        };
        boolean makesName = change.toPath() != null || change.mutation() instanceof Mutation.Create;
        return makesName && client.oneIn(2) ? change.creatingParents(NewInode.directory(0777)) : change;
    }

    private static Mutation.SetAttr chmod(long inode, int mode) {
        return new Mutation.SetAttr(MOUNT, inode, mode, null, null, null, null, null, null);
    }

    /** Adds a condition that holds now, so that only a concurrent change can break it. */
    private Change withConditions(Change change) {
        if (client.oneIn(2)) {
            return change;
        }
        EntryPath other = client.oneIn(2) ? path() : null;
        Condition condition;
        try {
            Attributes now = client.namespace.stat(MOUNT, other == null ? change.path() : other, 0).entry()
                    .attributes();
            condition = client.any(List.of(Condition.exists(), Condition.inode(now.inode()),
                    Condition.version(now.version()), Condition.absent()), null);
        } catch (NamespaceException _) {
            condition = Condition.absent();
        }
        return change.when(other == null ? condition : condition.of(other));
    }

    private static Walk walk(ModelState state, EntryPath path, @Nullable Identity who) {
        List<FileName> names = Pattern.compile("/").splitAsStream(path.toString()).filter(name -> !name.isEmpty())
                .map(FileName::of).toList();
        long at = ROOT;
        for (int i = 0; i < names.size(); i++) {
            Reason reason = state.fs.directoryRefusal(at);
            if (reason == null && who != null && !new ModelPermissions(state.fs, who).permits(at, Permissions.SEARCH)) {
                reason = Reason.PERMISSION_DENIED;
            }
            reason = reason != null ? reason : state.fs.lookupRefusal(at, names.get(i));
            if (reason != null) {
                return new Walk(at, names.subList(i, names.size()), reason);
            }
            at = state.fs.nodes.get(at).children.get(names.get(i));
        }
        return new Walk(at, List.of(), path.endsInSlash() ? state.fs.directoryRefusal(at) : null);
    }

    /**
     * Applies a change to the model, and returns the reasons for which it may be rejected instead.
     *
     * @param versionsAt the version at which the store supplies the versions of inodes, which the model lacks; 0 to accept any
     */
    private Set<Reason> apply(ModelState state, Change change, CallContext context, LongSupplier numbers,
            long versionsAt) {
        Set<Reason> reasons = EnumSet.noneOf(Reason.class);
        for (Condition condition : change.conditions()) {
            Walk walk = walk(state, condition.path() == null ? change.path() : condition.path(), context.identity());
            if (walk.reason() == Reason.PERMISSION_DENIED) {
                return EnumSet.of(Reason.PERMISSION_DENIED);
            }
            if (!holds(condition, walk.reason() == null ? walk.inode() : 0, versionsAt)) {
                return EnumSet.of(Reason.CONDITION_FAILED);
            }
        }
        Mutation given = change.mutation();
        boolean ofInode = given instanceof Mutation.Link || given instanceof Mutation.SetAttr;
        long from = resolve(state, ofInode ? change.path() : change.path().parent(),
                change.toPath() == null ? change.parents() : null, context, numbers, reasons);
        long to = change.toPath() == null || !reasons.isEmpty()
                ? 0
                : resolve(state, change.toPath().parent(), change.parents(), context, numbers, reasons);
        if (reasons.isEmpty()) {
            FileName name = change.path().name();
            run(state, switch (given) {
                case Mutation.Create c -> new Mutation.Create(MOUNT, from, name, c.inode());
                case Mutation.Unlink _ -> new Mutation.Unlink(MOUNT, from, name);
                case Mutation.RemoveDir _ -> new Mutation.RemoveDir(MOUNT, from, name);
                case Mutation.Rename r ->
                    new Mutation.Rename(MOUNT, from, name, MOUNT, to, change.toPath().name(), r.mode());
                case Mutation.Link _ -> new Mutation.Link(MOUNT, from, to, change.toPath().name());
                default -> ((Mutation.SetAttr) given).of(from);
            }, context, numbers, reasons);
        }
        return reasons;
    }

    private boolean holds(Condition condition, long inode, long versionsAt) {
        return switch (condition.kind()) {
            case ABSENT -> inode == 0;
            case EXISTS -> inode != 0;
            case INODE -> inode == condition.value();
            case VERSION ->
                inode != 0 && (versionsAt == 0 || client.history.versionOf(inode, versionsAt) == condition.value());
        };
    }

    private static long resolve(ModelState state, EntryPath path, @Nullable NewInode parents, CallContext context,
            LongSupplier numbers, Set<Reason> reasons) {
        Walk walk = walk(state, path, context.identity());
        long at = walk.inode();
        if (walk.reason() == Reason.NOT_FOUND && parents != null) {
            for (int i = 0; i < walk.rest().size() && reasons.isEmpty(); i++) {
                at = run(state, new Mutation.Create(MOUNT, at, walk.rest().get(i), parents), context, numbers, reasons);
            }
        } else if (walk.reason() != null) {
            reasons.add(walk.reason());
        }
        return at;
    }

    /** Returns the number of the inode that is created, if any. */
    private static long run(ModelState state, Mutation mutation, CallContext context, LongSupplier numbers,
            Set<Reason> reasons) {
        reasons.addAll(state.objections(context, mutation));
        long number = mutation instanceof Mutation.Create ? numbers.getAsLong() : 0;
        Reason rejected = state.apply(context.identity(), mutation, number, ModelState.Rules.ALL).refused();
        if (rejected != null) {
            reasons.add(rejected);
        }
        return number;
    }
}
