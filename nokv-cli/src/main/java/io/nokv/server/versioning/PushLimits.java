package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checks of a push against the limits on paths and the quotas, before it uploads. The server enforces both again. */
final class PushLimits {
    private record Amount(long bytes, long inodes) {
        static final Amount NONE = new Amount(0, 0);

        static Amount of(Stream<Item> items) {
            LongSummaryStatistics sizes = items.mapToLong(Item::size).summaryStatistics();
            return new Amount(sizes.getSum(), sizes.getCount());
        }

        Amount minus(Amount other) {
            return new Amount(bytes - other.bytes, inodes - other.inodes);
        }
    }

    private PushLimits() {}

    /** @throws NamespaceException PATH_TOO_LONG or NAME_TOO_LONG */
    static void checkPaths(Dataset dataset, PushPlan plan) {
        plan.affected.stream().filter(plan.folder.items::containsKey)
                .forEach(path -> EntryPath.of(Bytes.concat(dataset.path().bytes(), ("/" + path).getBytes(UTF_8))));
    }

    /** @throws NamespaceException QUOTA_EXCEEDED */
    static void checkQuotas(Dataset dataset, PushPlan plan) {
        List<Quota> quotas = dataset.namespace().quotas(dataset.mount());
        if (quotas.stream().allMatch(quota -> quota.limitBytes() == 0 && quota.limitInodes() == 0)) {
            return;
        }
        Amount net = below(plan.folder, "").minus(below(plan.stored, ""));
        Map<Long, Amount> growth = new HashMap<>(Map.of(Namespace.ROOT_INODE, net));
        Map<Long, String> paths = new HashMap<>(Map.of(Namespace.ROOT_INODE, "mount " + dataset.mount()));
        List<Long> directories = directoriesOn(dataset, dataset.path(), paths);
        directories.forEach(scope -> growth.put(scope, net));
        // A user with a uid owns the new entries instead, but sees no quotas of owners.
        long owned = plan.stored.directory;
        if (owned == 0 && dataset.namespace().mount(dataset.mount()).has(MountOption.POSIX_DEFAULTS)) {
            owned = directories.stream().filter(inode -> inode != 0).findFirst().orElse(Namespace.ROOT_INODE);
        }
        Attributes owner = owned == 0
                ? null
                : dataset.namespace().batchGetAttr(dataset.mount(), List.of(owned), 0).getFirst();
        Amount created = Amount
                .of(plan.writes.stream().filter(path -> plan.predecessor(path) == null).map(plan.folder::item));
        growth.put(QuotaScope.ofUser(owner == null ? 0 : owner.uid()), created);
        growth.put(QuotaScope.ofGroup(owner == null ? 0 : owner.gid()), created);
        Set<Long> others = quotas.stream().map(Quota::scope)
                .filter(scope -> !QuotaScope.isOwner(scope) && !growth.containsKey(scope))
                .collect(Collectors.toSet());
        for (String path : others.isEmpty()
                ? List.<String>of()
                : plan.writes.stream().flatMap(file -> RelativePaths.ancestors(file).stream()).distinct().toList()) {
            String old = plan.predecessor(path);
            long inode = old == null ? 0 : plan.stored.stat(old).entry().inode();
            if (old != null && others.contains(inode)) {
                paths.put(inode, dataset.path() + "/" + old);
                growth.put(inode, below(plan.folder, path).minus(below(plan.stored, old)));
            }
        }
        for (Quota quota : quotas) {
            Amount more = growth.getOrDefault(quota.scope(), Amount.NONE);
            String scope = paths.containsKey(quota.scope())
                    ? "of " + paths.get(quota.scope())
                    : QuotaScope.describe(quota.scope());
            require(scope, "bytes", more.bytes, quota.usedBytes(), quota.limitBytes());
            require(scope, "inodes", more.inodes, quota.usedInodes(), quota.limitInodes());
        }
    }

    private static Amount below(FileTree tree, String directory) {
        return Amount.of(RelativePaths.below(tree.items, directory).values().stream());
    }

    /** Returns the inodes of the directories on a path, and adds their paths to {@code paths}. */
    private static List<Long> directoriesOn(Dataset dataset, EntryPath path, Map<Long, String> paths) {
        List<Long> inodes = new ArrayList<>();
        for (EntryPath at = path; at.name() != null; at = at.parent()) {
            inodes.add(dataset.find(at, 0));
            paths.put(inodes.getLast(), at.toString());
        }
        return inodes;
    }

    private static void require(String scope, String unit, long more, long used, long limit) {
        if (limit != 0 && more > 0 && more > limit - used) {
            throw new NamespaceException(Reason.QUOTA_EXCEEDED,
                    "the push needs " + more + " more " + unit + ", but the quota " + scope
                            + " has " + Math.max(0, limit - used) + " of " + limit
                            + " left; raise it with nokv quota set");
        }
    }
}
