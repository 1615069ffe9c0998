package io.nokv.server.trees;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.server.backup.BackupMount;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewCodec;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.catalog.ViewSource;
import io.nokv.sql.relation.MountRelations;
import io.nokv.sql.relation.OpenDialects;
import io.nokv.sql.relation.TypeUses;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.EnumType;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The adaptation of a backup's tables and views to the target of a partial restore, so that they keep their meaning. It writes nothing. */
final class RestoredDefinitions {
    private final BackupMount source;
    private final RestoreTarget target;
    /** The dialect of the definitions that have recorded none. */
    private final Dialect dialect;
    private final boolean usedRe2;
    private final boolean wasPostgresMode;
    /** The bits of {@link MountRestore.Describe}, or nothing if the target does not report them. */
    private final OptionalLong abilities;

    /** @param dialect for the definitions that have recorded none, or null for the one that their readers had by default */
    RestoredDefinitions(BackupMount source, RestoreTarget target, @Nullable Dialect dialect) {
        this.source = source;
        this.target = target;
        this.wasPostgresMode = source.namespace().isPostgresMode(source.version());
        this.dialect = Objects.requireNonNullElse(dialect, wasPostgresMode ? Dialect.POSTGRESQL : Dialect.NOKV);
        this.usedRe2 = source.namespace().usesRe2();
        this.abilities = describe(target);
    }

    private static OptionalLong describe(RestoreTarget target) {
        try {
            return OptionalLong.of(target.send(new MountRestore.Describe("")));
        } catch (NamespaceException e) {
            // A user who is no superuser restores only files.
            if (!Set.of(Reason.NOT_PERMITTED, Reason.MOUNT_NOT_FOUND).contains(e.reason())) {
                throw e;
            }
            return OptionalLong.empty();
        }
    }

    private boolean targetHas(int bit) {
        return (abilities.orElse(0) & bit) != 0;
    }

    /** Returns a table as the target must store it. Fails if it would have another meaning there. */
    StoredTable adapted(StoredTable stored) {
        TableDefinition original = DefinitionCodec.decode(source.name(), stored);
        requireMigratedTarget();
        TableDefinition table = OpenDialects.bound(original, dialect);
        String object = "table " + table.name();
        List<TableDefinition.Field> fields = table.fields().stream()
                .map(field -> field.initial() == null || field.dialect() == null
                        ? field
                        : field.withDefault(field.initial(), inTarget(field.dialect(), field.initial(), object)))
                .toList();
        List<TableDefinition.Check> checks = table.checks().stream()
                .map(check -> check.dialect() == null
                        ? check
                        : new TableDefinition.Check(check.name(), check.expression(), check.columns(),
                                inTarget(check.dialect(), check.expression(), object)))
                .toList();
        return fields.equals(original.fields()) && checks.equals(original.checks())
                ? stored
                : DefinitionCodec.replace(stored, table.with(table.columns(), fields, checks));
    }

    /** Returns the views as the target must store them. Fails if one would have another meaning there. */
    List<StoredView> views(TableReader tables) {
        Map<String, StoredView> views = new TreeMap<>();
        source.views().forEach(view -> views.put(view.name(), view));
        MountRelations relations = new MountRelations(source.name(),
                wasPostgresMode ? SearchPath.PUBLIC_FIRST : SearchPath.SHARED, tables, views::get);
        return views.values().stream().map(view -> new StoredView(view.name(), query(view, relations), view.columns(),
                view.owner(), view.readers())).toList();
    }

    private String query(StoredView stored, MountRelations relations) {
        requireMigratedTarget();
        ViewDefinition view = relations.bind(stored, source.namespace().users());
        Dialect kept = inTarget(Objects.requireNonNullElse(view.dialect(), dialect), view.query(),
                "view " + view.name());
        // The restored tables get new IDs.
        return ViewCodec.encode(
                view.withDialect(kept).withSources(view.sources().stream().map(ViewSource::withoutId).toList()));
    }

    /** Returns the dialect with which a definition keeps its rules for regular expressions in the target. */
    private Dialect inTarget(Dialect recorded, String text, String object) {
        Dialect stored = recorded.withRegexRulesOf(usedRe2).storedIn(targetHas(MountRestore.Describe.RE2), text);
        int format = FormatFeature.OWN_REGEX_RULES.format();
        if (stored.namesRegexRules() && target.namespace.storageFormat().active() < format) {
            throw new NamespaceException(Reason.UNSUPPORTED, "nothing was restored, because " + object
                    + " has other rules for regular expressions than the target, which requires storage format "
                    + format + "; finalize the target's upgrade with nokv upgrade");
        }
        return stored;
    }

    /** Fails for a server of release 0.9.0 without PostgreSQL mode, in which names and times have another meaning. */
    private void requireMigratedTarget() {
        if (abilities.isPresent() && !targetHas(MountRestore.Describe.POSTGRES_MODE)) {
            throw new NamespaceException(Reason.UNSUPPORTED, "nothing was restored, because the target runs without"
                    + " PostgreSQL mode; upgrade its server to release 0.10.0");
        }
    }

    /** Returns a table whose columns have the target's version of an enum type. Fails if that version lacks a label of the backup, or stores it differently. */
    StoredTable withTypeOfTarget(StoredTable stored, StoredTable typeInBackup) {
        String name = typeInBackup.name();
        if (abilities.isEmpty()) {
            target.warn("the server does not report the labels of type " + name + "; if they differ from the backup's, "
                    + conversion(stored, name));
            return stored;
        }
        EnumType type = typeOfTarget(name);
        if (type == null || !type.includes(DefinitionCodec.decode(source.name(), typeInBackup).enums().getFirst())) {
            throw new NamespaceException(Reason.ALREADY_EXISTS, "nothing was restored, because " + name + " in mount "
                    + target.mount
                    + " is not the backup's type with added labels; rename it for the restore and convert the columns afterwards, or use --to-mount");
        }
        return DefinitionCodec.replace(stored,
                TypeUses.reconciled(DefinitionCodec.decode(source.name(), stored), type));
    }

    /** Fails if a type was changed while a table with its labels was copied. */
    void requireUnchanged(StoredTable restored, String name) {
        EnumType type = abilities.isEmpty() ? null : typeOfTarget(name);
        if (abilities.isPresent() && (type == null
                || TypeUses.differs(DefinitionCodec.decode(source.name(), restored), type))) {
            throw new NamespaceException(Reason.CONFLICT, "table " + restored.name() + " was restored, but type " + name
                    + " has other labels now; " + conversion(restored, name));
        }
    }

    private static String conversion(StoredTable table, String type) {
        return "convert its columns with ALTER TABLE " + table.name() + " ALTER c TYPE " + type + " USING c::text::"
                + type;
    }

    private @Nullable EnumType typeOfTarget(String name) {
        List<String> found = target.namespace.restoreMount(target.mount, new MountRestore.Describe(name)).names();
        return found.isEmpty() ? null : DefinitionCodec.decodeType(name, Base64.getDecoder().decode(found.getFirst()));
    }
}
