package io.nokv.fsmeta.exec.auth;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.exec.change.AuthorityFence;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.record.Keys;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Changes the authority of one directory. It lies in the row of the mount, whose commit waits for the changes under way and makes later ones run
 * again. Every era begins in two commits: the first stops all writers, so that the version which the second one reads has everything they wrote.
 */
public record Authorities(Transactions transactions, String mount, long directory) {
    public static List<SubtreeAuthority> list(NamespaceReads reads) {
        return Mounts.state(reads.view, reads.mount, reads.mountName).record().authorities();
    }

    public SubtreeAuthority change(SubtreeAuthority.Action action, String owner, long era) {
        Permissions.notForIdentities("changing a subtree authority");
        if (action != SubtreeAuthority.Action.RELEASE
                && (owner.isEmpty()
                        || owner.getBytes(StandardCharsets.UTF_8).length > SubtreeAuthority.MAX_OWNER_BYTES)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the owner name of a subtree authority must be 1 to " + SubtreeAuthority.MAX_OWNER_BYTES
                            + " bytes long, not " + owner.getBytes(StandardCharsets.UTF_8).length);
        }
        return switch (action) {
            case ACQUIRE, SEIZE -> {
                SubtreeAuthority stopped = commit(
                        (m, now) -> stop(m, now, owner, era, action == SubtreeAuthority.Action.SEIZE));
                yield commit((m, now) -> {
                    if (!stopped.equals(now)) {
                        throw fenced(now);
                    }
                    return put(m, new SubtreeAuthority(directory, owner, m.txn.version(), ""));
                });
            }
            case HAND_OVER ->
                commit((m, now) -> put(m, new SubtreeAuthority(directory, held(now, era).owner(), era, owner)));
            case RELEASE -> commit((m, now) -> {
                m.dropAuthorities(held(now, era)::equals);
                return now;
            });
        };
    }

    /** @param step gets the authority of the directory, or null */
    private SubtreeAuthority commit(BiFunction<MountChanges, SubtreeAuthority, SubtreeAuthority> step) {
        return transactions.run(changes -> {
            MountChanges m = changes.on(mount);
            m.reads.requireDirectory(directory);
            return step.apply(m, AuthorityFence.of(m, directory));
        }).value();
    }

    private SubtreeAuthority stop(MountChanges m, SubtreeAuthority now, String owner, long era, boolean seizes) {
        if (now == null) {
            if (!seizes) {
                new AuthorityFence(m, era).requireWithin(directory);
            }
            if (m.authorities().size() >= SubtreeAuthority.MAX_AUTHORITIES) {
                throw new NamespaceException(Reason.TOO_LARGE,
                        "a mount can have at most " + SubtreeAuthority.MAX_AUTHORITIES + " subtree authorities; "
                                + "release one before you acquire another");
            }
            requireInTree(m);
        } else if (!seizes && !owner.equals(now.owner()) && !owner.equals(now.successor())) {
            throw fenced(now);
        }
        // Nobody takes back what was seized.
        return put(m,
                now == null || seizes
                        ? new SubtreeAuthority(directory, "", 0, owner)
                        : new SubtreeAuthority(directory, now.owner(), now.era(), owner));
    }

    /** Also at the commit: until then nobody knows that a move or a removal above it concerns an authority. */
    private void requireInTree(MountChanges m) {
        long[] path = m.reads.ancestors().path(directory);
        if (path[path.length - 1] != Namespace.ROOT_INODE) {
            throw new NamespaceException(Reason.NOT_FOUND,
                    "directory " + directory + " of mount " + mount + " was removed");
        }
        for (int i = 0; i < path.length - 1; i++) {
            m.txn.check(Keys.inode(m.mount, path[i]));
        }
    }

    private SubtreeAuthority held(SubtreeAuthority now, long era) {
        if (now == null || now.era() != era || now.isHandedOver()) {
            throw fenced(now);
        }
        return now;
    }

    private NamespaceException fenced(SubtreeAuthority now) {
        return now == null
                ? new NamespaceException(Reason.FENCED,
                        "directory " + directory + " of mount " + mount + " has no subtree authority; "
                                + "acquire the authority first")
                : AuthorityFence.fenced(mount, now);
    }

    private SubtreeAuthority put(MountChanges m, SubtreeAuthority next) {
        m.putAuthorities(
                Stream.concat(m.authorities().stream().filter(other -> other.directory() != directory), Stream.of(next))
                        .sorted(Comparator.comparingLong(SubtreeAuthority::directory)).toList());
        return next;
    }
}
