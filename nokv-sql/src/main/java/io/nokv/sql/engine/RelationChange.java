package io.nokv.sql.engine;

import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.parse.Alteration;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.syntax.StoredText;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The effect of a statement on the objects that views can depend on.
 *
 * @param names the lower-case names of the relations and types that it creates, drops or gives other columns
 * @param renames the new lower-case names of relations, by their old ones
 */
record RelationChange(RelationStatement statement, Set<String> names, Map<String, String> renames, boolean cascades) {
    static RelationChange of(RelationStatement statement, SessionPlans plans) {
        Set<String> names = new HashSet<>();
        Map<String, String> renames = new HashMap<>();
        List<RelationStatement.Name> targets = switch (statement) {
            case RelationStatement.DropTables drop -> drop.names();
            case RelationStatement.DropViews drop -> drop.names();
            case RelationStatement.DropSequences drop -> drop.names();
            case RelationStatement.DropTypes drop -> drop.names();
            case RelationStatement.RenameType rename -> List.of(rename.name());
            case RelationStatement.RenameEnumValue rename -> List.of(rename.name());
            case RelationStatement.AlterTable alter when alter.alterations().stream()
                    .anyMatch(RelationChange::changesColumns) ->
                List.of(alter.name());
            default -> List.of();
        };
        targets.forEach(name -> names.add(name.name()));
        switch (statement) {
            case RelationStatement.CreateTable create -> names.add(create.table().name());
            case RelationStatement.CreateTableAs create -> names.add(create.table().name());
            case RelationStatement.CreateView create -> names.add(create.name());
            case RelationStatement.RenameView rename -> renames.put(rename.name().name(), rename.newName());
            case RelationStatement.AlterSequence alter when alter.options().name() != null ->
                renames.put(alter.name().name(), alter.options().name());
            case RelationStatement.AlterTable alter -> alter.alterations().forEach(action -> {
                if (action instanceof Alteration.RenameTable(String renamed)) {
                    renames.put(alter.name().name(), TableDraft.lower(renamed));
                }
            });
            default -> {
                // It gives no relation a name.
            }
        }
        if (statement instanceof RelationStatement.DropTables || statement instanceof RelationStatement.AlterTable) {
            // The sequences of columns are dropped with them.
            targets.stream().map(plans::table).filter(Objects::nonNull)
                    .forEach(table -> names.addAll(table.otherNames()));
        }
        names.addAll(renames.keySet());
        names.addAll(renames.values());
        return new RelationChange(statement, names, renames, cascades(statement));
    }

    private static boolean changesColumns(Alteration action) {
        return action instanceof Alteration.AddColumn || action instanceof Alteration.DropColumn
                || action instanceof Alteration.RenameColumn || action instanceof Alteration.SetType
                || action instanceof Alteration.DropIdentity;
    }

    private static boolean cascades(RelationStatement statement) {
        return switch (statement) {
            case RelationStatement.DropTables drop -> drop.cascades();
            case RelationStatement.DropViews drop -> drop.cascades();
            case RelationStatement.DropSequences drop -> drop.cascades();
            case RelationStatement.DropTypes drop -> drop.cascades();
            case RelationStatement.AlterTable alter -> alter.alterations().stream()
                    .anyMatch(action -> action instanceof Alteration.DropColumn drop && drop.cascades());
            default -> false;
        };
    }

    /** Returns whether the statement drops a relation, a type or a column. */
    boolean removes() {
        return switch (statement) {
            case RelationStatement.DropTables _,RelationStatement.DropViews _,RelationStatement.DropSequences _,RelationStatement.DropTypes _ ->
                true;
            case RelationStatement.AlterTable alter ->
                alter.alterations().stream().anyMatch(Alteration.DropColumn.class::isInstance);
            default -> false;
        };
    }

    /** Returns whether the statement may change the meaning of a view. */
    boolean concerns(ViewDefinition view) {
        // A view that is replaced or dropped is not parsed, so that one with an invalid text can be removed.
        if (names.contains(view.name()) && (statement instanceof RelationStatement.DropViews
                || statement instanceof RelationStatement.CreateView)) {
            return false;
        }
        if (statement instanceof RelationStatement.OfType) {
            return statement instanceof RelationStatement.RenameEnumValue
                    || !Collections.disjoint(StoredText.ofQuery(view.query()).types(), names);
        }
        // Only a view from an earlier release can lack sources, and such a view has no label.
        return view.sources().stream()
                .anyMatch(source -> names.contains(source.current()) || names.contains(source.reference().name()))
                || (!view.hasLabel() && !Collections.disjoint(StoredText.ofQuery(view.query()).relations(), names));
    }
}
