package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.User;
import java.util.function.Supplier;

/** Gives each user the part of a namespace that is his. Thread-safe. */
public final class AccessControl {
    private final LocalNamespace all;
    private final boolean open;
    final JournalCommits.Cache largeCommits = new JournalCommits.Cache();
    private final ExtentSearch.Cache blobFiles = new ExtentSearch.Cache();
    private final GrantHistory.Cache grantHistories = new GrantHistory.Cache();
    private final ListableHistory.Cache listableHistories = new ListableHistory.Cache();

    /**
     * @param open whether everybody may do everything while there is no user; else nobody may do anything then
     */
    public AccessControl(LocalNamespace all, boolean open) {
        this.all = all;
        this.open = open;
    }

    ListableHistory listableHistory(ListableHistory.Key key, Runnable tick) {
        return listableHistories.latest(all, key, tick);
    }

    PrivateEntries privateEntries(String mount) {
        return all.privateEntries(mount);
    }

    /** Returns whether the version of a view precedes the upgrade that has given a mount private files. */
    boolean precedesPrivateFiles(NamespaceView view, String mount) {
        return all.sharesHistory(mount) && !view.mount(mount).has(MountOption.PRIVATE_FILES);
    }

    ClosedFiles closedFiles(long version, long login) {
        return new ClosedFiles(all, version, login);
    }

    GrantHistory grantHistory(String mount) {
        return grantHistories.latest(all, mount);
    }

    /** Whether clients need not say who they are. */
    public boolean isOpen() {
        return open && all.users().isEmpty();
    }

    /** Returns the user that {@code principal} means, or null if that user does not exist any more. */
    private User find(String principal) {
        User user = all.users().find(Principals.name(principal));
        long id = Principals.id(principal);
        return user != null && (id == Principals.NO_ID || id == user.id()) ? user : null;
    }

    /** Whether {@code user}, or everybody, may do everything. */
    public boolean isAdministrator(String user) {
        User known = find(user);
        return isOpen() || known != null && known.administrator();
    }

    /**
     * The namespace as {@code user} may see and change it at the moment of each call: what is granted or revoked later counts at once. What
     * he may not see is not there: mounts are missing from lists, and calls that name them fail as if they did not exist.
     *
     * @param user in the form of {@link Principals}; a bare name is bound to its user at once. Empty for anybody, who is let in only while {@link #isOpen}. Closing the result closes nothing
     */
    public LocalNamespace as(String user) {
        return new GuardedNamespace(all, new Rights(this, all.users(), user));
    }

    /** Returns the actions that {@code user}, in the form of {@link #as}, may attempt. */
    public PermittedActions permitted(String user) {
        return new PermittedActions(all, new Rights(this, all.users(), user));
    }

    /** Returns the rights of {@code user}, in the form of {@link #as}, to the blobs that the server carries. */
    public BlobRights blobRights(String user) {
        return blobRights(new Rights(this, all.users(), user));
    }

    BlobRights blobRights(Rights rights) {
        return new BlobRights(all, rights, blobFiles);
    }

    LabelledContents labelledContents(Rights rights, NamespaceView view, String mount) {
        return LabelledContents.of(all, rights, view, mount);
    }

    Actor actorOf(Rights rights) {
        return new UserActor(rights);
    }

    /** Runs a call that another node has forwarded, with the rights of the user that its {@link CallContext} names. */
    public <T> T onBehalf(Supplier<T> call) {
        CallContext context = CallContext.current();
        if (context.actor() == null) {
            return call.get();
        }
        Rights rights = new Rights(this, all.users(), context.actor().principal());
        return context.withActor(new UserActor(rights)).call(call);
    }
}
