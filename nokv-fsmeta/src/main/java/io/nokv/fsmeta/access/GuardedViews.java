package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.StoredViews;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The stored views as one user has them. A view exists for a user who owns it, was granted it, or is a superuser. */
final class GuardedViews implements StoredViews {
    private final StoredViews all;
    private final Rights rights;
    /** Runs a change of a mount in the user's name. */
    private final BiConsumer<String, Runnable> asUser;

    GuardedViews(StoredViews all, Rights rights, BiConsumer<String, Runnable> asUser) {
        this.all = all;
        this.rights = rights;
        this.asUser = asUser;
    }

    @Override
    public @Nullable StoredView find(String mount, String name) {
        rights.requireRead(mount);
        StoredView view = all.find(mount, name);
        return view != null && isVisible(view) ? view : null;
    }

    @Override
    public List<StoredView> list(String mount) {
        rights.requireRead(mount);
        return all.list(mount).stream().filter(this::isVisible).toList();
    }

    @Override
    public @Nullable StoredView find(String mount, String name, long version) {
        rights.requireRead(mount);
        StoredView view = all.find(mount, name, version);
        return view != null && isStillVisible(mount, view) ? view : null;
    }

    @Override
    public List<StoredView> list(String mount, long version) {
        rights.requireRead(mount);
        return all.list(mount, version).stream().filter(view -> isStillVisible(mount, view)).toList();
    }

    /** Applies the grants of today's view to an earlier definition, unless another user has taken the name. Earlier grants cannot be revoked. */
    private boolean isStillVisible(String mount, StoredView earlier) {
        if (owns(earlier)) {
            return true;
        }
        StoredView today = all.find(mount, earlier.name());
        return today != null && today.owner() == earlier.owner() && isVisible(today);
    }

    @Override
    public StoredViews forDependencies(String mount) {
        rights.requireRead(mount);
        return all;
    }

    @Override
    public void setQuery(String mount, String name, String query) {
        rights.requireWrite(mount);
        if (!findOwn(mount, name)) {
            throw new NamespaceException(Reason.NOT_FOUND, "there is no view " + name);
        }
        asUser.accept(mount, () -> all.setQuery(mount, name, query));
    }

    @Override
    public void rename(String mount, String name, String newName, String query) {
        rights.requireWrite(mount);
        if (!findOwn(mount, name)) {
            throw new NamespaceException(Reason.NOT_FOUND, "there is no view " + name);
        }
        asUser.accept(mount, () -> all.rename(mount, name, newName, query));
    }

    private boolean isVisible(StoredView view) {
        return owns(view) || view.readers().contains(StoredView.PUBLIC) || rights.isAmong(view.readers());
    }

    private boolean owns(StoredView view) {
        return rights.isUnrestricted() || rights.owns(view.owner())
                || (view.owner() != Principals.NO_ID && rights.isAmong(List.of(view.owner())));
    }

    @Override
    public void put(String mount, String name, String query, List<StoredView.Field> columns, boolean replace) {
        rights.requireWrite(mount);
        // A view that the user cannot see is never replaced: its name is taken.
        boolean replaces = replace && findOwn(mount, name);
        asUser.accept(mount, () -> all.put(mount, name, query, columns, replaces));
    }

    @Override
    public void requireOwner(String mount, String name) {
        findOwn(mount, name);
    }

    @Override
    public void drop(String mount, String name) {
        if (findOwn(mount, name)) {
            asUser.accept(mount, () -> all.drop(mount, name));
        }
    }

    @Override
    public void setReaders(String mount, String name, List<String> users, boolean grant) {
        if (!findOwn(mount, name)) {
            throw new NamespaceException(Reason.NOT_FOUND, "there is no view " + name);
        }
        asUser.accept(mount, () -> all.setReaders(mount, name, users, grant));
    }

    @Override
    public void setOwner(String mount, String name, long owner) {
        if (!findOwn(mount, name)) {
            throw new NamespaceException(Reason.NOT_FOUND, "there is no view " + name);
        }
        if (!rights.isAmong(List.of(owner))) {
            rights.requireAdministrator("give a view to another user, or to a role without being its member");
        }
        asUser.accept(mount, () -> all.setOwner(mount, name, owner));
    }

    /** Returns whether the view is visible. Throws NOT_PERMITTED if it is, and belongs to another user. */
    private boolean findOwn(String mount, String name) {
        StoredView view = find(mount, name);
        if (view != null && !owns(view)) {
            throw rights.notOwner("view " + name);
        }
        return view != null;
    }
}
