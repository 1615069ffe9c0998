package io.nokv.fsmeta.exec.mount;

import io.nokv.base.port.StatementScope;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.StoredViews;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.table.ViewRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of stored views. They are among the settings of their mount. Thread-safe. */
public final class ViewTable implements StoredViews {
    /** Runs a call with the executor's checks and its translation of failures. */
    public interface Gate {
        <T> T pass(Supplier<T> call);
    }

    private final TxnRunner runner;
    /** The caller's transaction, or null if each change commits at once. */
    private final @Nullable Txn open;
    private final Mounts mounts;
    private final Users users;
    private final Gate reading;
    private final Consumer<Consumer<Txn>> changing;

    public ViewTable(TxnRunner runner, Attempts attempts, Mounts mounts, Users users, Gate reading, Gate changing) {
        this.runner = runner;
        this.open = null;
        this.mounts = mounts;
        this.users = users;
        this.reading = reading;
        this.changing = change -> changing.pass(() -> attempts.run(txn -> {
            change.accept(txn);
            return true;
        }));
    }

    /** Creates the views of a transaction, for use by its thread. */
    public ViewTable(TxnRunner runner, Txn open, Mounts mounts, Users users, Gate gate, Runnable afterWrite) {
        this.runner = runner;
        this.open = open;
        this.mounts = mounts;
        this.users = users;
        this.reading = gate;
        this.changing = change -> gate.pass(() -> {
            change.accept(open);
            afterWrite.run();
            return true;
        });
    }

    private boolean isWritten(long mount, String name) {
        byte[] key = Keys.view(mount, name);
        // A deleted key has no written value.
        return open != null && (open.written(key) != null
                || (open.get(key) == null && runner.viewAt(open.version()).get(key) != null));
    }

    /** Returns the committed view as of the start of the statement or later, or the transaction's own change of it. */
    private Optional<StoredView> newest(String mount, String name) {
        NamespaceReads latest = mounts.reads(runner.latestFor(StatementScope.current()), mount);
        return find(open != null && isWritten(latest.mount, name) ? mounts.reads(open, mount) : latest, name);
    }

    @Override
    public @Nullable StoredView find(String mount, String name) {
        return isValidName(name)
                ? reading.pass(() -> newest(mount, name)).orElse(null)
                : null;
    }

    @Override
    public @Nullable StoredView find(String mount, String name, long version) {
        return isValidName(name) ? reading.pass(() -> find(at(mount, version), name)).orElse(null) : null;
    }

    /** A mount that is younger than the version has no views there. */
    private NamespaceReads at(String mount, long version) {
        return new NamespaceReads(runner.viewAt(version), mounts.number(runner.latest(), mount), mount);
    }

    private static boolean isValidName(String name) {
        return !name.isEmpty() && name.getBytes(StandardCharsets.UTF_8).length <= StoredView.MAX_NAME_BYTES;
    }

    private static Optional<StoredView> find(NamespaceReads reads, String name) {
        byte[] key = Keys.view(reads.mount, name);
        return Optional.ofNullable(reads.view.get(key)).map(row -> decode(key, row));
    }

    private static StoredView decode(byte[] key, byte[] row) {
        return NamespaceReads.decoded(key, row,
                value -> ViewRecord.decode(((RowKey.View) RowKey.parse(key)).name(), value));
    }

    @Override
    public List<StoredView> list(String mount) {
        return reading.pass(() -> {
            NamespaceReads latest = mounts.reads(runner.latest(), mount);
            return open == null
                    ? list(latest)
                    : Stream.concat(list(latest).stream().filter(view -> !isWritten(latest.mount, view.name())),
                            list(mounts.reads(open, mount)).stream()
                                    .filter(view -> isWritten(latest.mount, view.name())))
                            .sorted(Comparator.comparing(StoredView::name)).toList();
        });
    }

    @Override
    public List<StoredView> list(String mount, long version) {
        return reading.pass(() -> list(at(mount, version)));
    }

    /** Returns the views at the version of {@code reads}. */
    public static List<StoredView> list(NamespaceReads reads) {
        List<StoredView> views = new ArrayList<>();
        PrefixScan.forEach(reads.view, Keys.settings(reads.mount, RowKind.VIEW),
                (key, row) -> views.add(decode(key, row)));
        return views;
    }

    @Override
    public void put(String mount, String name, String query, List<StoredView.Field> columns, boolean replace) {
        put(mount, new StoredView(name, query, columns, CallContext.current().actorId(), List.of()), _ -> replace);
    }

    /** Creates a view with its owner and readers, unless the same view exists already. */
    public void restore(String mount, StoredView view) {
        put(mount, view, view::equals);
    }

    private void put(String mount, StoredView view, Predicate<StoredView> mayReplace) {
        String name = view.name();
        requireValidName(name);
        write(mount, name, false, reads -> {
            StoredView old = find(reads, name).orElse(null);
            if (old != null && !mayReplace.test(old)) {
                throw new NamespaceException(Reason.ALREADY_EXISTS, "relation \"" + name + "\" already exists");
            }
            if (old == null && list(reads).size() >= StoredView.MAX_PER_MOUNT) {
                throw new NamespaceException(Reason.TOO_LARGE,
                        "a mount may have at most " + StoredView.MAX_PER_MOUNT + " views");
            }
            return old == null
                    ? view
                    : new StoredView(name, view.query(), view.columns(), old.owner(), old.readers());
        });
    }

    private static void requireValidName(String name) {
        if (!isValidName(name)) {
            throw new NamespaceException(Reason.INVALID_NAME,
                    "a view name must be 1 to " + StoredView.MAX_NAME_BYTES + " bytes long");
        }
    }

    @Override
    public void rename(String mount, String name, String newName, String query) {
        requireValidName(newName);
        changing.accept(txn -> {
            write(txn, mount, newName, false, reads -> {
                StoredView old = require(reads, name);
                if (!newName.equals(name) && find(reads, newName).isPresent()) {
                    throw new NamespaceException(Reason.ALREADY_EXISTS, "relation \"" + newName + "\" already exists");
                }
                return new StoredView(newName, query, old.columns(), old.owner(), old.readers());
            });
            if (!newName.equals(name)) {
                txn.delete(Keys.view(mounts.number(txn, mount), name));
            }
        });
    }

    @Override
    public void drop(String mount, String name) {
        changing.accept(txn -> {
            long number = mounts.number(txn, mount);
            txn.delete(Keys.view(number, name));
            Topic.CATALOG.announce(txn, number);
        });
    }

    @Override
    public void setOwner(String mount, String name, long owner) {
        write(mount, name, false, reads -> {
            StoredView old = require(reads, name);
            return new StoredView(name, old.query(), old.columns(), owner, old.readers());
        });
    }

    @Override
    public void setQuery(String mount, String name, String query) {
        write(mount, name, true, reads -> {
            StoredView old = require(reads, name);
            return new StoredView(name, query, old.columns(), old.owner(), old.readers());
        });
    }

    private static StoredView require(NamespaceReads reads, String name) {
        return find(reads, name)
                .orElseThrow(() -> new NamespaceException(Reason.NOT_FOUND, "there is no view " + name));
    }

    @Override
    public void setReaders(String mount, String name, List<String> names, boolean grant) {
        Set<Long> named = names.stream().map(this::idOf).collect(Collectors.toSet());
        write(mount, name, !grant, reads -> {
            StoredView old = require(reads, name);
            Set<Long> readers = new TreeSet<>(old.readers());
            if (grant) {
                readers.addAll(named);
            } else {
                readers.removeAll(named);
            }
            return new StoredView(name, old.query(), old.columns(), old.owner(), List.copyOf(readers));
        });
    }

    private long idOf(String name) {
        if (name.equals("public")) {
            return StoredView.PUBLIC;
        }
        User user = users.find(name);
        if (user == null) {
            throw new NamespaceException(Reason.NOT_FOUND, "there is no user " + name);
        }
        return user.id();
    }

    /** Views and permanent tables share their names. */
    private void requireNoTable(Txn txn, long mount, String name) {
        byte[] key = TableKeys.name(mount, name);
        txn.check(key);
        if (txn.get(key) != null) {
            throw new NamespaceException(Reason.ALREADY_EXISTS, "relation \"" + name + "\" already exists");
        }
    }

    /** @param isAlwaysAllowed whether the change is also allowed in a retired mount and on a full disk */
    private void write(String mount, String name, boolean isAlwaysAllowed, Function<NamespaceReads, StoredView> next) {
        changing.accept(txn -> write(txn, mount, name, isAlwaysAllowed, next));
    }

    private void write(Txn txn, String mount, String name, boolean isAlwaysAllowed,
            Function<NamespaceReads, StoredView> next) {
        NamespaceReads reads = mounts.reads(txn, mount);
        if (!isAlwaysAllowed) {
            mounts.admit(txn, reads.mount, mount);
            requireNoTable(txn, reads.mount, name);
            txn.addsData();
        }
        byte[] row = ViewRecord.encode(next.apply(reads));
        if (row.length > StoredView.MAX_BYTES) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "the stored definition of view " + name + " is " + row.length + " bytes long; the limit is "
                            + StoredView.MAX_BYTES + " bytes");
        }
        txn.put(Keys.view(reads.mount, name), row);
        Topic.CATALOG.announce(txn, reads.mount);
    }
}
