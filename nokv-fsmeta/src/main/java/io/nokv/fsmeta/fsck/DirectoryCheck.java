package io.nokv.fsmeta.fsck;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.fsck.Finding.Kind;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Compares the recounts of whole groups with their directories' counters, and charges them to the quota scopes around them. Not thread-safe. */
final class DirectoryCheck {
    /**
     * A hard-linked inode.
     *
     * @param parents the directories with a name of it
     */
    private record Linked(long home, long size, Set<Long> parents) {}

    final Ancestry ancestry;
    private final CheckContext context;
    private final List<GroupTotals> groups = new ArrayList<>();
    private final List<Linked> linked = new ArrayList<>();

    DirectoryCheck(CheckContext context) {
        this.context = context;
        this.ancestry = new Ancestry(context);
    }

    void add(GroupTotals group) {
        groups.add(group);
        if (group.state != null) {
            ancestry.request(group.directory());
        }
    }

    /** Charges a hard-linked inode in its accounting directory, and once in each scope that has a name of it. */
    void addLinked(long home, long size, Set<Long> parents) {
        context.result.linked.add(home, size, 1);
        context.result.usage.add(Namespace.ROOT_INODE, size, 1);
        if (!context.mount.quotas().isEmpty()) {
            linked.add(new Linked(home, size, parents));
            ancestry.request(home);
            parents.forEach(ancestry::request);
        }
    }

    /** Runs all lookups of the context, and then the checks. */
    void finish() {
        context.flush();
        groups.forEach(this::check);
        for (Linked inode : linked) {
            if (ancestry.scopesOf(inode.home).isPresent()) {
                Stream.concat(Stream.of(inode.home), inode.parents.stream())
                        .flatMap(parent -> ancestry.scopesOf(parent).orElse(List.of()).stream()).distinct()
                        .forEach(scope -> context.result.usage.add(scope, inode.size, 1));
            }
        }
    }

    private void check(GroupTotals group) {
        long directory = group.directory();
        if (group.group >= context.mount.groupFence() && !Inodes.isTrash(directory)) {
            context.finding(Kind.NUMBER_ABOVE_FENCE, directory, null,
                    "inode group " + group.group + " is in use, but the mount has allocated only groups below "
                            + context.mount.groupFence());
        }
        DirectoryState state = group.state;
        if (state == null) {
            if (group.hasDirectoryInode) {
                context.finding(Kind.DIRECTORY_WITHOUT_STATE, directory, null, "the directory has no counters");
            }
            if (group.entries > 0) {
                context.finding(Kind.UNREACHABLE, directory, null,
                        group.entries + " entries belong to a directory that does not exist");
            }
            return;
        }
        context.result.directories++;
        context.result.checksum += TotalsCheck.term(directory, DirectoryTotals.of(ancestry.parentOf(directory), state));
        Optional<List<Long>> scopes = ancestry.scopesOf(directory);
        if (!group.hasDirectoryInode) {
            context.finding(Kind.INODE_WITHOUT_DENTRY, directory, null,
                    "counters exist for a directory that has no inode");
        } else if (scopes.isEmpty()) {
            context.finding(Kind.UNREACHABLE, directory, null, "the directory is not connected to the root");
        }
        compare(Kind.ENTRY_COUNT, directory, "entries", state.entries(), group.entries);
        compare(Kind.SUBDIRECTORY_COUNT, directory, "subdirectories", state.subdirectories(), group.subdirectories);
        if (state.bytes() != group.bytes || state.inodes() != group.inodes) {
            context.result.surplus.add(directory, state.bytes() - group.bytes, state.inodes() - group.inodes);
        }
        context.result.usage.add(Namespace.ROOT_INODE, group.bytes, group.inodes);
        scopes.orElse(List.of()).forEach(scope -> context.result.usage.add(scope, group.bytes, group.inodes));
        if (Inodes.group(state.nextInode()) == group.group && group.highestNumber >= state.nextInode()) {
            context.finding(Kind.NUMBER_ABOVE_FENCE, directory, null,
                    "inode " + group.highestNumber + " is in use, but the directory has allocated only numbers below "
                            + state.nextInode());
        }
    }

    private void compare(Kind kind, long directory, String what, long stored, long counted) {
        if (stored != counted) {
            context.finding(kind, directory, null,
                    "the directory's counter shows " + stored + " " + what + ", but the actual number is " + counted);
        }
    }

    /** Compares what all directories of a mount charge beyond their entries with what hard-linked inodes charge there. */
    static void checkCharges(CheckContext context, SpanResult totals) {
        Set<Long> directories = new TreeSet<>(totals.surplus.keys());
        directories.addAll(totals.linked.keys());
        for (long directory : directories) {
            Sums.Pair surplus = totals.surplus.get(directory);
            Sums.Pair charged = totals.linked.get(directory);
            if (directory < 0 && surplus.first() != 0) {
                context.finding(Kind.CHARGE, -directory, null, "the directory's counter of allocated bytes differs from"
                        + " its inodes by " + surplus.first() + " bytes; run nokv quota check --repair");
            } else if (!surplus.equals(charged)) {
                context.lookUp(Keys.directory(context.mount.number(), Inodes.directory(Inodes.group(directory))),
                        row -> {
                            if (row == null) {
                                context.finding(Kind.HOME_WITHOUT_NAME, directory, null,
                                        "hard-linked inodes are charged to directory " + directory
                                                + ", which does not exist");
                                return;
                            }
                            DirectoryState state = DirectoryState.decode(row);
                            context.finding(Kind.CHARGE, directory, null,
                                    "the directory is charged " + state.bytes() + " bytes and " + state.inodes()
                                            + " inodes, but the actual usage is "
                                            + (state.bytes() - surplus.first() + charged.first()) + " bytes and "
                                            + (state.inodes() - surplus.second() + charged.second()) + " inodes");
                        });
                context.flushIfFull();
            }
        }
    }
}
