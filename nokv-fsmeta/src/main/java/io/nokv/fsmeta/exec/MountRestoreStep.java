package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.exec.mount.KeptNumbers;
import io.nokv.fsmeta.exec.mount.ViewTable;
import io.nokv.fsmeta.exec.table.StoredTableReader;
import io.nokv.fsmeta.exec.table.TableRestores;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The execution of one {@link MountRestore}. Used once. */
final class MountRestoreStep {
    private final NamespaceParts parts;
    private final CallGate gate;
    private final String mount;
    private final List<String> names = new ArrayList<>();

    MountRestoreStep(NamespaceParts parts, CallGate gate, String mount) {
        this.gate = gate;
        this.parts = parts;
        this.mount = mount;
    }

    MountRestore.Result run(MountRestore step) {
        TableRestores tables = new TableRestores(parts.runner, parts.attempts, parts.mounts, parts.users);
        KeptNumbers numbers = new KeptNumbers(parts.attempts, parts.mounts, parts.numbers, parts.policies.numbering(),
                parts.ports.entropy());
        long number = 0;
        switch (step) {
            case MountRestore.Check check -> names.addAll(tables.check(mount, check));
            case MountRestore.Begin begin -> number = numbers.begin(mount, begin);
            case MountRestore.ReserveTableIds reserve -> number = tables.reserve(mount, reserve.count());
            case MountRestore.AddView view -> add(view);
            case MountRestore.AddIndex index ->
                parts.indexes.ofColumns(gate::change).create(mount, index.name(), index.table(), index.keys());
            case MountRestore.AddSchedule schedule -> add(schedule);
            case MountRestore.AddGrant grant ->
                idOf(grant.grantee()).ifPresent(
                        _ -> parts.users.grant(grant.grantee(), mount, grant.directory(), grant.privilege()));
            case MountRestore.Describe describe -> number = describe(describe.type());
            case MountRestore.Finish _ -> numbers.finish(mount);
        }
        return new MountRestore.Result(number, names);
    }

    private long describe(String type) {
        View latest = parts.runner.latest();
        StoredTable table = type.isEmpty()
                ? null
                : new StoredTableReader(parts.runner, latest, parts.mounts.number(latest, mount), () -> {}).find(type);
        if (table != null) {
            names.add(Base64.getEncoder().encodeToString(table.definition()));
        }
        return (parts.migration.read(latest).usesRe2() ? MountRestore.Describe.RE2 : 0)
                | (latest.get(Keys.postgresMode()) == null ? 0 : MountRestore.Describe.POSTGRES_MODE)
                | MountRestore.Describe.BOUND_VIEWS;
    }

    private void add(MountRestore.AddView view) {
        List<Long> readers = view.readers().stream()
                .flatMap(name -> name.equals(TableRestore.PUBLIC) ? Stream.of(StoredView.PUBLIC) : idOf(name).stream())
                .sorted().toList();
        new ViewTable(parts.runner, parts.attempts, parts.mounts, parts.users, gate::call, gate::change).restore(
                mount,
                new StoredView(view.name(), view.query(), view.columns(), idOf(view.owner()).orElse(Principals.NO_ID),
                        readers));
    }

    /** Requires the owner, because any writer could change a schedule without one. */
    private void add(MountRestore.AddSchedule schedule) {
        long owner = idOf(schedule.owner()).orElse(Principals.NO_ID);
        if (!names.isEmpty()) {
            throw new NamespaceException(Reason.NOT_FOUND, "there is no user " + schedule.owner());
        }
        parts.schedules.set(mount, schedule.directory(), schedule.hourly(), schedule.daily(), schedule.weekly(), owner);
    }

    private Optional<Long> idOf(String name) {
        User user = parts.users.find(name);
        if (user == null && !name.isEmpty()) {
            names.add(name);
        }
        return Optional.ofNullable(user).map(User::id);
    }
}
