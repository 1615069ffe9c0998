package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.ChangeFailure;
import io.nokv.fsmeta.api.ClaimedChanges;
import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceView;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The {@link Journals} for one user. A consumer belongs to everybody who may change its whole directory tree. Thread-safe. */
record GuardedJournals(LocalNamespace all, Rights rights) implements Journals {
    private <T extends @Nullable Object> T read(Function<GuardedJournalView, T> action) {
        rights.requireUser();
        try (NamespaceView view = CallGuard.latest(all)) {
            return action.apply(new GuardedView<>(view, rights).journals());
        }
    }

    private void check(Consumer<NamespaceView> check) {
        if (!rights.isUnrestricted()) {
            try (NamespaceView view = CallGuard.latest(all)) {
                check.accept(view);
            }
        }
    }

    void requireConsumer(String mount, String name) {
        check(view -> new StepRights(rights).requireConsumer(view, mount, name));
    }

    @Override
    public JournalInfo set(String mount, long retentionMillis, long maxBytes) {
        rights.requireRead(mount);
        rights.requireAdministrator("start or change a journal");
        return all.journals().set(mount, retentionMillis, maxBytes);
    }

    @Override
    public JournalInfo setOmitsLinkChanges(String mount, long retentionMillis, long maxBytes, boolean omits) {
        rights.requireRead(mount);
        rights.requireAdministrator("start or change a journal");
        return all.journals().setOmitsLinkChanges(mount, retentionMillis, maxBytes, omits);
    }

    @Override
    public void drop(String mount) {
        rights.requireRead(mount);
        rights.requireAdministrator("drop a journal");
        all.journals().drop(mount);
    }

    @Override
    public @Nullable JournalInfo find(String mount) {
        return read(view -> view.info(mount));
    }

    @Override
    public List<JournalEntry> read(String mount, JournalQuery query, int limit) {
        return read(view -> view.page(mount, query, limit));
    }

    @Override
    public JournalConsumer createConsumer(String mount, String name, long directory, long afterVersion,
            boolean audit) {
        return createConsumer(mount, name, directory, afterVersion, audit, "", ConsumerOptions.NONE);
    }

    @Override
    public JournalConsumer createConsumer(String mount, String name, long directory, long afterVersion, boolean audit,
            String followPath, ConsumerOptions options) {
        rights.requireRead(mount);
        rights.requireWholeTrees("consuming changes");
        if (audit) {
            rights.requireAdministrator("create a consumer with audit");
        }
        check(view -> new StepRights(rights).requireWrite(view, mount, directory));
        return all.journals().createConsumer(mount, name, directory, afterVersion, audit, followPath, options);
    }

    @Override
    public void alterConsumer(String mount, String name, ConsumerOptions options) {
        requireConsumer(mount, name);
        all.journals().alterConsumer(mount, name, options);
    }

    @Override
    public void dropConsumer(String mount, String name) {
        requireConsumer(mount, name);
        all.journals().dropConsumer(mount, name);
    }

    @Override
    public List<JournalConsumer> consumers(String mount) {
        return read(view -> view.consumers(mount));
    }

    @Override
    public ClaimedChanges claim(String mount, String consumer, ChangeClaim claim) {
        requireConsumer(mount, consumer);
        ClaimedChanges claimed = all.journals().claim(mount, consumer, claim);
        return claimed.changes().isEmpty() || rights.isUnrestricted()
                ? claimed
                : new ClaimedChanges(read(view -> view.masked(mount, claimed.changes())), "");
    }

    @Override
    public void release(String mount, String consumer, List<Long> ids, String reader) {
        requireConsumer(mount, consumer);
        all.journals().release(mount, consumer, ids, reader);
    }

    @Override
    public void fail(String mount, String consumer, ChangeFailure failure) {
        requireConsumer(mount, consumer);
        rights.asActor(() -> {
            all.journals().fail(mount, consumer, failure);
            return consumer;
        });
    }

    @Override
    public void requeue(String mount, String consumer, long id) {
        requireConsumer(mount, consumer);
        all.journals().requeue(mount, consumer, id);
    }

    @Override
    public void discard(String mount, String consumer, long id) {
        requireConsumer(mount, consumer);
        all.journals().discard(mount, consumer, id);
    }
}
