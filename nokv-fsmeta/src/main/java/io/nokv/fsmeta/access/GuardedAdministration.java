package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.api.DatabaseCheck;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FormatStatus;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Login;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OwnedObjects;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.api.UpgradeCheck;
import io.nokv.fsmeta.api.UsageReport;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.WriteLimitSearch;
import io.nokv.fsmeta.api.WriteLimits;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The calls for mounts, quotas, indexes, authorities and the whole database of a {@link GuardedNamespace}. */
interface GuardedAdministration extends GuardedCalls {
    @Override
    default boolean isPostgresMode(long version) {
        rights().requireUser();
        return all().isPostgresMode(version);
    }

    @Override
    default boolean usesRe2() {
        rights().requireUser();
        return all().usesRe2();
    }

    @Override
    default void setUsesRe2(boolean usesRe2) {
        guard().administer("choose the rules of regular expressions").setUsesRe2(usesRe2);
    }

    @Override
    default void enablePostgresMode() {
        guard().administer("enable PostgreSQL mode").enablePostgresMode();
    }

    @Override
    default Set<Capability> capabilities() {
        rights().requireUser();
        return all().capabilities();
    }

    @Override
    default Login login() {
        User user = rights().user();
        return user == null ? Login.NONE : new Login(user.id(), user.administrator());
    }

    @Override
    default FormatStatus storageFormat() {
        rights().requireUser();
        return all().storageFormat();
    }

    @Override
    default FormatStatus finalizeUpgrade(boolean keepsShared) {
        return guard().administer("finalize an upgrade").finalizeUpgrade(keepsShared);
    }

    @Override
    default UpgradeCheck checkUpgrade(String mount, long from) {
        return guard().administer("check an upgrade").checkUpgrade(mount, from);
    }

    @Override
    default Mount registerMount(String name) {
        return guard().administer("register mounts").registerMount(name);
    }

    @Override
    default Mount retireMount(String name) {
        return guard().administer("retire mounts").retireMount(name);
    }

    @Override
    default Mount purgeMount(String name) {
        rights().requireRead(name);
        return guard().administer("purge mounts").purgeMount(name);
    }

    @Override
    default Mount mount(String name) {
        rights().requireRead(name);
        return all().mount(name);
    }

    @Override
    default List<Mount> mounts() {
        return all().mounts().stream().filter(mount -> rights().sees(mount.name())).toList();
    }

    @Override
    default Quota setQuota(String mount, long scope, long limitBytes, long limitInodes) {
        rights().requireRead(mount);
        return rights().asActor(() -> guard().administer("set quotas").setQuota(mount, scope, limitBytes, limitInodes));
    }

    @Override
    default boolean compareAndSetQuota(Quota expected, long limitBytes, long limitInodes) {
        rights().requireRead(expected.mount());
        return rights()
                .asActor(() -> guard().administer("set quotas").compareAndSetQuota(expected, limitBytes, limitInodes));
    }

    @Override
    default Quota quota(String mount, long scope) {
        Identity who = scope == QuotaScope.OWN_USER || scope == QuotaScope.OWN_GROUP ? rights().identity() : null;
        if (who != null) {
            rights().requireRead(mount);
            return all().quota(mount, QuotaScope.resolve(scope, who.uid(), who.gid()));
        }
        return guard().read(mount, 0, () -> all().quota(mount, scope), part -> {
            part.requireList(scope);
            return all().quota(mount, scope);
        });
    }

    /** Includes the limits of hidden directories, which the error of a write that exceeds them names too. */
    @Override
    default WriteLimits writeLimits(String mount, EntryPath path) {
        rights().requireRead(mount);
        return WriteLimitSearch.find(all(), this, mount, path);
    }

    @Override
    default List<Quota> quotas(String mount) {
        return guard().read(mount, 0, () -> all().quotas(mount), SubtreeView::quotas);
    }

    @Override
    default UsageReport checkUsage(String mount, boolean repair, LongConsumer progress) {
        rights().requireRead(mount);
        return guard().administer("check usage").checkUsage(mount, repair, progress);
    }

    /** Requires a superuser, because an index slows down every user's changes of the attribute. */
    @Override
    default XattrIndex createIndex(String mount, String name, XattrName attribute) {
        rights().requireRead(mount);
        return guard().administer("create indexes").createIndex(mount, name, attribute);
    }

    @Override
    default XattrIndex dropIndex(String mount, String name) {
        rights().requireRead(mount);
        return guard().administer("drop indexes").dropIndex(mount, name);
    }

    @Override
    default List<XattrIndex> indexes(String mount) {
        rights().requireRead(mount);
        return all().indexes(mount);
    }

    @Override
    default SubtreeAuthority changeAuthority(String mount, long directory, SubtreeAuthority.Action action, String owner,
            long era) {
        rights().requireRead(mount);
        if (action == SubtreeAuthority.Action.SEIZE) {
            rights().requireAdministrator("seize a subtree");
        }
        guard().requireWrite(mount, directory);
        return guard().change(List.of(mount), () -> all().changeAuthority(mount, directory, action, owner, era));
    }

    @Override
    default List<SubtreeAuthority> authorities(String mount) {
        return guard().read(mount, 0, () -> all().authorities(mount), SubtreeView::authorities);
    }

    @Override
    default DatabaseCopy copyDatabase() {
        return guard().administer("copy the database").copyDatabase();
    }

    @Override
    default ClusterCopy copyCluster() {
        return guard().administer("copy the database").copyCluster();
    }

    @Override
    default MountRestore.Result restoreMount(String mount, MountRestore step) {
        rights().requireRead(mount);
        return rights().asActor(() -> guard().administer("restore tables and settings").restoreMount(mount, step));
    }

    /** Reveals no more than a conditional removal of each directory would. */
    @Override
    default DirectoryAttachments attachments(String mount, List<Long> directories) {
        rights().requireRead(mount);
        DirectoryAttachments.checkRequest(directories);
        List<Long> visible = guard().read(mount, 0, () -> directories,
                part -> directories.stream().filter(part::has).toList());
        try (NamespaceView view = all().view(0)) {
            StepRights steps = new StepRights(rights());
            visible.forEach(directory -> steps.requireWrite(view, mount, directory));
        }
        return all().attachments(mount, visible);
    }

    @Override
    default List<OwnedObjects> ownedObjects(String mount, long directory, long version) {
        rights().requireRead(mount);
        return guard().administer("list the objects of a mount").ownedObjects(mount, directory, version);
    }

    @Override
    default List<String> restoreTables(String mount, TableRestore step) {
        rights().requireRead(mount);
        return guard().administer("restore tables").restoreTables(mount, step);
    }

    @Override
    default DatabaseCheck checkDatabase(Consumer<DatabaseCheck.Finding> findings, LongConsumer progress) {
        return guard().administer("check the database").checkDatabase(findings, progress);
    }
}
