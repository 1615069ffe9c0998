package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.User;
import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.TableDefinition.Identity;
import io.nokv.sql.pgcatalog.CatalogSnapshot.Role;
import io.nokv.sql.pgcatalog.CatalogSnapshot.TableGrant;
import io.nokv.sql.pgcatalog.Relation.Attribute;
import io.nokv.sql.pgcatalog.Relation.Kind;
import io.nokv.sql.pgcatalog.SystemRows.Row;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The views of information_schema. As in PostgreSQL, they omit the tables on which the user has no privilege. */
final class InformationSchemaRows {
    private static final String YES = "YES";
    private static final String NO = "NO";
    private static final int MAX_UTF8_BYTES = 4;

    private final CatalogSnapshot catalog;
    private final SystemRows rows;
    private final User user;

    private InformationSchemaRows(CatalogSnapshot catalog, SystemRows rows) {
        this.catalog = catalog;
        this.rows = rows;
        this.user = catalog.currentUser();
    }

    static void register(BiConsumer<String, SystemRows.Source> tables) {
        BiConsumer<String, Consumer<InformationSchemaRows>> views = (name, view) -> tables.accept(name,
                (catalog, rows) -> view.accept(new InformationSchemaRows(catalog, rows)));
        views.accept("information_schema_catalog_name", in -> in.rows.add().set("catalog_name", in.catalog.database()));
        views.accept("character_sets", InformationSchemaRows::characterSets);
        views.accept("schemata", InformationSchemaRows::schemas);
        views.accept("tables", InformationSchemaRows::tables);
        views.accept("views", InformationSchemaRows::views);
        views.accept("columns", InformationSchemaRows::columns);
        views.accept("table_constraints", InformationSchemaRows::constraints);
        views.accept("constraint_table_usage", InformationSchemaRows::usedTables);
        views.accept("referential_constraints", InformationSchemaRows::foreignKeys);
        views.accept("check_constraints", InformationSchemaRows::checks);
        views.accept("key_column_usage", InformationSchemaRows::keyColumns);
        views.accept("constraint_column_usage", InformationSchemaRows::usedColumns);
        views.accept("table_privileges", InformationSchemaRows::tablePrivileges);
        views.accept("role_table_grants", InformationSchemaRows::tablePrivileges);
        views.accept("column_privileges", InformationSchemaRows::columnPrivileges);
        views.accept("routines", InformationSchemaRows::routines);
        views.accept("parameters", InformationSchemaRows::parameters);
        views.accept("enabled_roles", InformationSchemaRows::enabledRoles);
        views.accept("applicable_roles", InformationSchemaRows::applicableRoles);
    }

    private static String yesOrNo(boolean value) {
        return value ? YES : NO;
    }

    private boolean isVisible(Relation relation) {
        return !catalog.privileges(user, relation).isEmpty();
    }

    private List<Relation> visible() {
        return catalog.relations().all().stream().filter(this::isVisible).toList();
    }

    private Row row(Relation table) {
        return name(rows.add(), "table", table.schema(), table.name());
    }

    /** Sets the three columns that identify an object. */
    private Row name(Row row, String prefix, Schema schema, String name) {
        return row.set(prefix + "_catalog", catalog.database()).set(prefix + "_schema", catalog.standardName(schema))
                .set(prefix + "_name", name);
    }

    private void characterSets() {
        name(rows.add(), "default_collate", Schema.PG_CATALOG, "C").set("character_set_name", "UTF8")
                .set("character_repertoire", "UCS").set("form_of_use", "UTF8");
    }

    private void schemas() {
        for (Schema schema : catalog.schemas()) {
            rows.add().set("catalog_name", catalog.database()).set("schema_name", catalog.standardName(schema))
                    .set("schema_owner", CatalogSnapshot.OWNER);
        }
    }

    private void tables() {
        for (Relation table : visible()) {
            row(table)
                    .set("table_type",
                            table.kind() != Kind.TABLE
                                    ? "VIEW"
                                    : table.schema() == Schema.PG_TEMP ? JdbcCatalog.TEMPORARY_TABLE : "BASE TABLE")
                    .set("is_insertable_into", yesOrNo(table.access().superuser().contains("a"))).set("is_typed", NO);
        }
    }

    private void views() {
        for (Relation view : visible()) {
            if (view.kind() == Kind.VIEW) {
                row(view).set("view_definition", new DefinitionTexts(catalog).query(view)).set("check_option", "NONE")
                        .set("is_updatable", NO).set("is_insertable_into", NO)
                        .set("is_trigger_updatable", NO).set("is_trigger_deletable", NO)
                        .set("is_trigger_insertable_into", NO);
            }
        }
    }

    private void columns() {
        for (Relation table : visible()) {
            int number = 0;
            for (Attribute column : table.columns()) {
                Row row = type(row(table), "udt", column.type()).set("column_name", column.name())
                        .set("column_default", new DefinitionTexts(catalog).initial(table, column))
                        .set("ordinal_position", ++number)
                        .set("is_nullable", yesOrNo(column.nullable()))
                        .set("dtd_identifier", Integer.toString(number)).set("is_self_referencing", NO)
                        .set("is_generated", "NEVER")
                        .set("is_updatable", yesOrNo(table.access().superuser().contains("w")));
                precision(row, column);
                if (table.definition() != null && column.type().element() == 0
                        && table.definition().columns().get(number - 1).hasExactTimes()) {
                    row.set("datetime_precision", table.definition().columns().get(number - 1).timeDigits());
                }
                identity(row, column);
            }
        }
    }

    private static void identity(Row row, Attribute column) {
        SequenceDefinition sequence = column.identity() == Identity.NONE ? null : column.sequence();
        row.set("is_identity", yesOrNo(sequence != null)).set("identity_cycle",
                yesOrNo(sequence != null && sequence.cycles()));
        if (sequence != null) {
            row.set("identity_generation", column.identity().name().replace('_', ' '))
                    .set("identity_start", Long.toString(sequence.start()))
                    .set("identity_increment", Long.toString(sequence.increment()))
                    .set("identity_maximum", Long.toString(sequence.max()))
                    .set("identity_minimum", Long.toString(sequence.min()));
        }
    }

    private Row type(Row row, String prefix, CatalogType type) {
        if (!type.isBuiltIn()) {
            return name(row, prefix, Schema.PUBLIC, type.name()).set("data_type", "USER-DEFINED");
        }
        return name(row, prefix, Schema.PG_CATALOG, type.name()).set("data_type",
                type.element() == 0 ? type.sqlName() : "ARRAY");
    }

    private static void precision(Row row, Attribute column) {
        switch (column.type().name()) {
            case "int2", "int4", "int8" -> row.set("numeric_precision", Byte.SIZE * column.type().size())
                    .set("numeric_precision_radix", 2).set("numeric_scale", 0);
            case "float4" -> row.set("numeric_precision", 24).set("numeric_precision_radix", 2);
            case "float8" -> row.set("numeric_precision", 53).set("numeric_precision_radix", 2);
            case "interval" -> row.set("datetime_precision", Math.min(6, column.modifier() & 0xFFFF));
            case "date" -> row.set("datetime_precision", 0);
            case "time", "timestamp", "timestamptz" -> row.set("datetime_precision", 3);
            default -> {
                if (column.modifier() > 0 && column.type().name().equals("numeric")) {
                    int digits = column.modifier() - CatalogType.MODIFIER_OFFSET;
                    row.set("numeric_precision", digits >> 16).set("numeric_precision_radix", 10).set("numeric_scale",
                            digits & 0xFFFF);
                } else if (column.modifier() > 0 && column.type().element() == 0) {
                    int length = column.modifier() - CatalogType.MODIFIER_OFFSET;
                    row.set("character_maximum_length", length).set("character_octet_length", MAX_UTF8_BYTES * length);
                }
            }
        }
    }

    private List<Constraint> visibleConstraints() {
        return catalog.relations().constraints().stream().filter(constraint -> isVisible(constraint.table())).toList();
    }

    /** Returns the PRIMARY KEY, UNIQUE and FOREIGN KEY constraints. */
    private List<Constraint> keys() {
        return visibleConstraints().stream().filter(constraint -> constraint.condition() == null).toList();
    }

    private Row constraint(Constraint constraint) {
        return constraint(constraint, constraint.table());
    }

    private Row constraint(Constraint constraint, Relation table) {
        return name(row(table), "constraint", constraint.table().schema(), constraint.name());
    }

    private void constraints() {
        for (Constraint constraint : visibleConstraints()) {
            constraint(constraint).set("constraint_type", constraint.type().label())
                    .set("is_deferrable", yesOrNo(constraint.isDeferrable()))
                    .set("initially_deferred", yesOrNo(constraint.isDeferred())).set("enforced", YES)
                    .set("nulls_distinct", constraint.type() == Constraint.Type.UNIQUE ? YES : null);
        }
    }

    private void checks() {
        for (Constraint check : visibleConstraints()) {
            if (check.condition() != null) {
                name(rows.add(), "constraint", check.table().schema(), check.name()).set("check_clause",
                        "(" + new DefinitionTexts(catalog).expression(check.condition()) + ")");
            }
        }
    }

    private void foreignKeys() {
        for (Constraint constraint : keys()) {
            Constraint.Reference reference = constraint.reference();
            if (reference != null) {
                ForeignKey.Rules rules = reference.key().rules();
                Row row = name(rows.add(), "constraint", constraint.table().schema(), constraint.name())
                        .set("match_option", rules.matchFull() ? "FULL" : "NONE")
                        .set("update_rule", rules.onUpdate().label()).set("delete_rule", rules.onDelete().label());
                catalog.relations().constraint(constraint.indexOid() + 1)
                        .ifPresent(unique -> name(row, "unique_constraint", unique.table().schema(), unique.name()));
            }
        }
    }

    private void keyColumns() {
        for (Constraint constraint : keys()) {
            Constraint.Reference reference = constraint.reference();
            int position = 0;
            for (String column : constraint.columnNames()) {
                constraint(constraint).set("column_name", column).set("ordinal_position", ++position)
                        .set("position_in_unique_constraint",
                                reference == null ? null : reference.positionInIndex(position));
            }
        }
    }

    /** A foreign key uses its parent, which the user may be unable to see. */
    private static Optional<Relation> usedTable(Constraint constraint) {
        return Optional
                .ofNullable(constraint.reference() == null ? constraint.table() : constraint.reference().parent());
    }

    private void usedTables() {
        keys().forEach(key -> usedTable(key).ifPresent(table -> constraint(key, table)));
    }

    private void usedColumns() {
        for (Constraint constraint : visibleConstraints()) {
            List<String> columns = constraint.reference() == null
                    ? constraint.columnNames()
                    : constraint.reference().key().parentColumns();
            usedTable(constraint).ifPresent(
                    table -> columns.forEach(column -> constraint(constraint, table).set("column_name", column)));
        }
    }

    private void tablePrivileges() {
        forEachGrant((table, privilege, role) -> grant(table, privilege, role).set("with_hierarchy", NO));
    }

    private void columnPrivileges() {
        forEachGrant((table, privilege, role) -> {
            if (privilege != TablePrivilege.DELETE && privilege != TablePrivilege.TRUNCATE) {
                table.columns().forEach(column -> grant(table, privilege, role).set("column_name", column.name()));
            }
        });
    }

    private interface GrantAction {
        /** @param role null for PUBLIC */
        void accept(Relation table, TablePrivilege privilege, @Nullable Role role);
    }

    private void forEachGrant(GrantAction action) {
        for (Relation table : visible()) {
            if (!table.schema().isSystem()) {
                for (TableGrant grant : catalog.grants(table)) {
                    catalog.execution().tick();
                    TablePrivilege.in(grant.letters())
                            .forEach(privilege -> action.accept(table, privilege, grant.grantee()));
                }
            }
        }
    }

    private Row grant(Relation table, TablePrivilege privilege, @Nullable Role role) {
        return row(table).set("grantor", catalog.owner(table).name())
                .set("grantee", role == null ? "PUBLIC" : role.name())
                .set("privilege_type", privilege.name())
                .set("is_grantable", yesOrNo(role != null && catalog.mayGrant(role.user(), table)));
    }

    private Row row(Routine routine) {
        return name(rows.add(), "specific", routine.schema(), routine.name() + "_" + routine.oid());
    }

    private void routines() {
        for (Routine routine : Routines.all()) {
            type(name(row(routine), "routine", routine.schema(), routine.name()), "type_udt", routine.result())
                    .set("routine_type", "FUNCTION").set("routine_body", "EXTERNAL")
                    .set("external_language", "INTERNAL").set("parameter_style", "GENERAL")
                    .set("is_deterministic", yesOrNo(routine.volatility().equals("i"))).set("security_type", "INVOKER");
        }
    }

    private void parameters() {
        for (Routine routine : Routines.all()) {
            int number = 0;
            for (Routine.Parameter parameter : routine.parameters()) {
                parameter(routine, parameter, ++number, "IN");
            }
            for (Routine.Parameter column : routine.columns()) {
                parameter(routine, column, ++number, "OUT");
            }
        }
    }

    private void parameter(Routine routine, Routine.Parameter parameter, int number, String mode) {
        type(row(routine), "udt", parameter.type()).set("ordinal_position", number).set("parameter_mode", mode)
                .set("is_result", NO).set("as_locator", NO)
                .set("parameter_name", parameter.name().isEmpty() ? null : parameter.name());
    }

    private List<Role> enabled() {
        return catalog.roles().values().stream().filter(role -> PrivilegeFunctions.isMember(catalog, user, role.name()))
                .toList();
    }

    private void enabledRoles() {
        enabled().forEach(role -> rows.add().set("role_name", role.name()));
    }

    private void applicableRoles() {
        for (Role member : enabled()) {
            member.user().memberOf().forEach(
                    role -> rows.add().set("grantee", member.name()).set("role_name", role).set("is_grantable", NO));
        }
    }
}
