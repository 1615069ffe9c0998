package io.nokv.server.trees;

import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.api.EarlierReleases;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.server.backup.BackupMount;
import io.nokv.sql.catalog.Catalog;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The adaptation of a backup's tables and views to the target of a partial restore, so that they keep their meaning. It writes nothing. */
final class RestoredDefinitions {
    private static final Pattern REGEX_USE = Pattern.compile("(?i)~|regex|similar|substring");
    private static final int MILLISECOND_DIGITS = 3;

    private final BackupMount source;
    private final RestoreTarget target;
    private final @Nullable Dialect dialect;
    private final boolean wasPostgresMode;
    /** The bits of {@link MountRestore.Describe}, or nothing if the target does not report them. */
    private final OptionalLong abilities;

    /** @param dialect for the definitions that have recorded none, or null to leave them so */
    RestoredDefinitions(BackupMount source, RestoreTarget target, @Nullable Dialect dialect) {
        this.source = source;
        this.target = target;
        this.dialect = dialect;
        this.wasPostgresMode = source.namespace().isPostgresMode();
        this.abilities = describe(target);
    }

    private static OptionalLong describe(RestoreTarget target) {
        try {
            return OptionalLong.of(target.send(new MountRestore.Describe("")));
        } catch (NamespaceException e) {
            // A user who is no superuser restores only files.
            if (!Set.of(Reason.UNSUPPORTED, Reason.NOT_PERMITTED, Reason.MOUNT_NOT_FOUND).contains(e.reason())
                    && !EarlierReleases.lacks(target.namespace, Capability.RESTORE_DESCRIPTIONS, e)) {
                throw e;
            }
            return OptionalLong.empty();
        }
    }

    private boolean targetHas(int bit) {
        return (abilities.orElse(0) & bit) != 0;
    }

    private boolean mayChangeMode() {
        return abilities.isEmpty() || targetHas(MountRestore.Describe.POSTGRES_MODE) != wasPostgresMode;
    }

    /** Returns a table as the target must store it. Fails if it would have another meaning there. */
    StoredTable adapted(StoredTable stored) {
        TableDefinition table = DefinitionCodec.decode(source.name(), stored);
        checkRegexes("table " + table.name(), Stream.concat(table.fields().stream().map(field -> field.initial()),
                table.checks().stream().map(TableDefinition.Check::expression)));
        if (!mayChangeMode() && dialect == null) {
            return stored;
        }
        checkName(table.name());
        if (table.columns().stream()
                .anyMatch(column -> column.hasExactTimes() && column.timeDigits() > MILLISECOND_DIGITS)) {
            requireSameMode("the times of table " + table.name() + " would lose their microseconds",
                    "run nokv postgres-mode --enable first");
        }
        if (dialect == null) {
            OpenDialects.in(table).forEach(object -> requireDialect("the " + object));
            return stored;
        }
        return DefinitionCodec.replace(stored, OpenDialects.bound(table, dialect));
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
        checkName(stored.name());
        ViewDefinition view = relations.bind(stored, source.namespace().users());
        checkRegexes("view " + view.name(), Stream.of(view.query()));
        if (view.dialect() == null && dialect != null) {
            view = view.withDialect(dialect);
        } else if (OpenDialects.has(view)) {
            requireDialect("view " + view.name());
        }
        if (targetHas(MountRestore.Describe.BOUND_VIEWS)) {
            // The restored tables get new IDs.
            return ViewCodec.encode(view.withSources(view.sources().stream().map(ViewSource::withoutId).toList()));
        }
        ViewDefinition plain = relations.unbound(view);
        if (view.dialect() != null && OpenDialects.has(plain)) {
            target.warn("view " + view.name() + " cannot keep its dialect " + view.dialect().label()
                    + ", which requires a superuser and release 0.7.0 on every server");
        }
        return plain.query();
    }

    private void checkRegexes(String object, Stream<String> texts) {
        if (abilities.isPresent() && texts.filter(Objects::nonNull).anyMatch(REGEX_USE.asPredicate())
                && targetHas(MountRestore.Describe.RE2) != source.namespace().usesRe2()) {
            target.warn(object + " may have a regular expression, and the target has other nokv.regex_rules than the"
                    + " backup; check its results, or restore into a new database");
        }
    }

    private void checkName(String name) {
        if (wasPostgresMode && Catalog.isShareable(name)) {
            requireSameMode("the name " + name + " would also be that of a built-in table",
                    "run nokv postgres-mode --enable first");
        }
    }

    private void requireDialect(String object) {
        requireSameMode(object + " has recorded no dialect and could change its values",
                "name the dialect of its users with --dialect nokv or --dialect postgresql");
    }

    private void requireSameMode(String consequence, String remedy) {
        if (abilities.isEmpty()) {
            target.warn("if the target is " + (wasPostgresMode ? "not " : "")
                    + "in PostgreSQL mode, which it does not report, " + consequence);
        } else if (mayChangeMode()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "nothing was restored, because only the " + (wasPostgresMode ? "backup" : "target")
                            + " is in PostgreSQL mode, so " + consequence + "; " + remedy
                            + ", or restore into a new database");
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
