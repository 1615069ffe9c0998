package io.nokv.server.trees;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.OwnedObjects;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.server.backup.BackupMount;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.relation.TypeUses;
import io.nokv.sql.type.Dialect;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The restore of a mount, a directory or a table into an existing database. It reads the backup and checks the target before its first write.
 *
 * @param input identifies the backup and its version, so that a repeated command recognizes its own unfinished work
 * @param dialect for the views, defaults and checks that have recorded none, or null
 * @param beforeWriting runs once the foreseeable omissions are reported, and may throw to cancel the restore
 */
public record PartialRestore(BackupMount source, RestoreTarget target, String input, @Nullable Dialect dialect,
        Runnable beforeWriting) {
    /** The numbers of restored entries and tables. */
    public record Counts(long entries, int tables) {}

    /** Restores one table with the types that the target lacks, and returns its name. */
    public String table(String name, boolean withGrants) {
        try (NamespaceView view = source.namespace().view(source.version())) {
            TableReader reader = view.tables(source.name());
            StoredTable table = Optional.ofNullable(reader.find(name))
                    .or(() -> Optional.ofNullable(reader.find(name.toLowerCase(Locale.ROOT))))
                    .orElseThrow(() -> missingTable(name));
            List<StoredTable> tables = new ArrayList<>();
            RestoredDefinitions definitions = new RestoredDefinitions(source, target, dialect);
            List<String> existing = new ArrayList<>();
            for (StoredTable type : typesOf(table, reader)) {
                if (isFree(type.name())) {
                    tables.add(type);
                } else {
                    existing.add(type.name());
                    table = definitions.withTypeOfTarget(table, type);
                }
            }
            tables.add(definitions.adapted(table));
            TableCopy copy = new TableCopy(source, reader, target, tables, false);
            copy.check(input + " table");
            beforeWriting.run();
            existing.forEach(type -> target.warn("type " + type + " is not restored, because its name exists in mount "
                    + target.mount + "; the table uses the existing type"));
            if (!source.isOriginal(target.create(source, false))) {
                target.warn("any inode numbers in table " + table.name() + " are those of mount " + source.name()
                        + " in the backup, and may belong to other files in mount " + target.mount);
            }
            copy.run(withGrants);
            existing.forEach(type -> definitions.requireUnchanged(tables.getLast(), type));
            target.reportUnknownUsers();
            return table.name();
        }
    }

    private List<StoredTable> typesOf(StoredTable table, TableReader reader) {
        return !DefinitionCodec.hasSections(table.definition())
                ? List.of()
                : TypeUses.of(DefinitionCodec.decode(source.name(), table)).stream().map(reader::find)
                        .filter(Objects::nonNull).toList();
    }

    /** Returns whether no relation of the target has a name. {@link TableCopy#check} reports all other obstacles. */
    private boolean isFree(String name) {
        try {
            target.namespace.restoreMount(target.mount, new MountRestore.Check(input + " type", List.of(name), 0, 0));
            return true;
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case ALREADY_EXISTS -> false;
                case MOUNT_NOT_FOUND -> true;
                default -> throw e;
            };
        }
    }

    private NamespaceException missingTable(String name) {
        String others = source.namespace().ownedObjects(source.name(), Namespace.ROOT_INODE, source.version()).stream()
                .filter(owned -> owned.kind() == OwnedKind.TABLE).map(OwnedObjects::describe).findFirst()
                .orElse("no tables");
        return new NamespaceException(Reason.NOT_FOUND,
                "there is no table " + name + " in the backup of mount " + source.name()
                        + ", which has " + others + "; choose an earlier state with --backup or --as-of");
    }

    /** Restores the directory {@code from} as {@code to}, which must not exist or must be the root of an empty mount. */
    public Counts tree(MountContents contents, byte[] from, byte[] to, boolean withGrants) {
        long top = source.namespace().lookupPath(source.name(), from, true, source.version()).inode();
        boolean isWhole = top == Namespace.ROOT_INODE && EntryPath.of(to).name() == null;
        boolean copiesLabels = top != Namespace.ROOT_INODE && EntryPath.of(to).name() != null;
        ObjectCopy objects = new ObjectCopy(source, target, top, isWhole, withGrants, copiesLabels);
        try (NamespaceView view = source.namespace().view(source.version());
                SubtreeCopy files = new SubtreeCopy(source, contents, target, to)) {
            TableReader reader = view.tables(source.name());
            List<StoredTable> all = reader.list();
            RestoredDefinitions definitions = new RestoredDefinitions(source, target, dialect);
            TableCopy tables = new TableCopy(source, reader, target,
                    isWhole ? all.stream().map(definitions::adapted).toList() : List.of(), isWhole);
            List<StoredView> views = isWhole ? definitions.views(reader) : List.of();
            files.prepare(top);
            tables.check(input);
            LabelCopy labels = new LabelCopy(source, target, files, EntryPath.of(from), EntryPath.of(to));
            if (copiesLabels) {
                labels.prepare(top);
            }
            objects.reportOmitted();
            beforeWriting.run();

            target.create(source, isWhole);
            files.adoptBlobs(top == Namespace.ROOT_INODE);
            MissingParents.create(source, EntryPath.of(from), target, EntryPath.of(to));
            labels.copyEarlier();
            Begun begun = isWhole ? begin(files.fileEnd()) : new Begun(false, "only a whole mount keeps them");
            if (begun.reasonToRenumber != null && (isWhole || !all.isEmpty())) {
                target.warn("the restored files have new inode numbers, because " + begun.reasonToRenumber
                        + "; a column that stores inode numbers still has the old ones, which may now belong to other files");
            }
            int[] copiedTables = {0};
            long entries = files.write(begun.reasonToRenumber == null, copy -> {
                copiedTables[0] = tables.run(withGrants);
                objects.copySettings(copy, views);
            });
            if (begun.needsFinish) {
                target.send(new MountRestore.Finish());
            }
            labels.copyCurrent();
            if (isWhole) {
                objects.copySchedules();
            }
            target.reportUnknownUsers();
            return new Counts(entries, copiedTables[0]);
        }
    }

    private record Begun(boolean needsFinish, @Nullable String reasonToRenumber) {}

    private Begun begin(long fileEnd) {
        try {
            return new Begun(true, target.send(source.begin(input, fileEnd)) > 0
                    ? null
                    : "mount " + target.mount + " has issued numbers before, and only a new mount keeps them");
        } catch (NamespaceException e) {
            return new Begun(false, switch (e.reason()) {
                case NOT_PERMITTED -> "keeping them requires a superuser";
                default -> throw e;
            });
        }
    }
}
