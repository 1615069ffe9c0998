package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.quota.UsageChanges;
import io.nokv.fsmeta.record.Usage;

/** Compares growth with the limits of quota scopes. The commit repeats the comparison against concurrent commits. */
public final class QuotaCheck {
    private QuotaCheck() {}

    /**
     * Checks the net growth of a transaction that {@linkplain ChangeSet#deferQuotas deferred} its checks, and makes its commit enforce the limits.
     *
     * @param temporaryInodes inodes of user 0 and group 0 that the operation created earlier in the trash and will remove; they do not count
     * @throws NamespaceException QUOTA_EXCEEDED
     */
    public static void requireNetGrowthFits(MountChanges m, int temporaryInodes) {
        m.changes.usage.in(m.mount).forEach((scope, change) -> {
            boolean hasTemporary = scope == Namespace.ROOT_INODE || scope == QuotaScope.ofUser(0)
                    || scope == QuotaScope.ofGroup(0);
            long exempt = hasTemporary ? temporaryInodes : 0;
            Usage net = change.limited();
            Usage limits = applicable(m.quotas().limits(scope), net.bytes() > 0, net.inodes() > 0);
            require(m, scope, net, limits, new Usage(0, -exempt));
            m.changes.usage.enforce(m.mount, scope,
                    limits.bytes() == Long.MAX_VALUE ? UsageChanges.Change.NO_GROWTH : net.bytes(),
                    limits.inodes() == Long.MAX_VALUE ? UsageChanges.Change.NO_GROWTH : net.inodes() - exempt);
        });
    }

    /** Returns whether {@code growth} fits at the transaction's version, without the transaction's own changes. */
    public static boolean fits(MountChanges m, long scope, Usage growth) {
        Usage limits = applicable(m.quotas().limits(scope), growth.bytes() > 0, growth.inodes() > 0);
        if (limits.equals(Usage.UNLIMITED)) {
            return true;
        }
        Usage used = committed(m, scope);
        return !isAbove(used.bytes(), growth.bytes(), limits.bytes())
                && !isAbove(used.inodes(), growth.inodes(), limits.inodes());
    }

    /** Returns the limits of the chosen dimensions, and none for the others. */
    static Usage applicable(Usage limits, boolean bytes, boolean inodes) {
        return new Usage(bytes ? limits.bytes() : Long.MAX_VALUE, inodes ? limits.inodes() : Long.MAX_VALUE);
    }

    /**
     * Throws QUOTA_EXCEEDED if {@code growth} takes a scope above a limit. Only the usage of all regions at the transaction's version can reject it.
     *
     * @param earlier what this transaction has added before
     */
    static void require(MountChanges m, long scope, Usage growth, Usage limits, Usage earlier) {
        if (limits.equals(Usage.UNLIMITED)) {
            return;
        }
        m.changes.shared.counters.quotaChecks.increment();
        Usage total = new Usage(
                limits.bytes() == Long.MAX_VALUE ? Long.MIN_VALUE : Usage.saturatedSum(earlier.bytes(), growth.bytes()),
                limits.inodes() == Long.MAX_VALUE ? Long.MIN_VALUE : earlier.inodes() + growth.inodes());
        if (!m.changes.shared.usage.isAllowed(m.txn, m.changes.usage, m.mount, scope, total)) {
            Usage used = committed(m, scope);
            rejectAbove(m, scope, "bytes", Usage.saturatedSum(used.bytes(), earlier.bytes()), growth.bytes(),
                    limits.bytes());
            rejectAbove(m, scope, "inodes", used.inodes() + earlier.inodes(), growth.inodes(), limits.inodes());
        }
    }

    private static Usage committed(MountChanges m, long scope) {
        return m.changes.shared.usage.committed(m.txn, m.changes.usage, m.usagePart(), scope);
    }

    private static boolean isAbove(long used, long more, long limit) {
        return limit != Long.MAX_VALUE && (used > limit || more > limit - used);
    }

    private static void rejectAbove(MountChanges m, long scope, String what, long used, long more, long limit) {
        if (isAbove(used, more, limit)) {
            m.changes.shared.counters.quotaRejects.increment();
            throw new NamespaceException(Reason.QUOTA_EXCEEDED,
                    "the quota " + m.knownPaths().quota(scope) + " in mount " + m.reads.mountName
                            + " would be exceeded: cannot add " + more + " " + what + ", " + used + " of " + limit
                            + " are used");
        }
    }
}
