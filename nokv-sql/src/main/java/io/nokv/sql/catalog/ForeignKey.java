package io.nokv.sql.catalog;

import java.util.List;
import java.util.Locale;

/**
 * A FOREIGN KEY constraint in the definition of its child table. It names the parent, because a restore gives tables new IDs.
 *
 * @param id from the series of the child's columns and indexes
 * @param columns positions in the child, from 0
 * @param parent the parent's name as the catalogs show it
 * @param parentColumns the label of the parent's column for each of {@code columns}
 * @param parentIndex the ID of the parent's unique index on these columns; 0 until a new constraint is resolved
 */
public record ForeignKey(int id, String name, List<Integer> columns, String parent, List<String> parentColumns,
        int parentIndex, Rules rules) {
    /** The effect on the children when their parent is deleted or gets another key. The names are stored. */
    public enum Action {
        NO_ACTION, RESTRICT, CASCADE, SET_NULL;

        public String label() {
            return name().replace('_', ' ');
        }
    }

    /** The optional clauses of the constraint. */
    public record Rules(Action onUpdate, Action onDelete, boolean matchFull, boolean deferrable,
            boolean initiallyDeferred) {}

    /** Returns the parent's name in lower case. */
    public String parentName() {
        return parent.toLowerCase(Locale.ROOT);
    }

    public ForeignKey withChild(String newName, List<Integer> newColumns) {
        return new ForeignKey(id, newName, newColumns, parent, parentColumns, parentIndex, rules);
    }

    public ForeignKey withParent(String label, List<String> labels, int index) {
        return new ForeignKey(id, name, columns, label, labels, index, rules);
    }

    /** Returns the positions of the referenced columns in the parent, with -1 for a column that it lacks. */
    public List<Integer> positionsIn(TableDefinition parentTable) {
        List<String> names = parentTable.columnNames();
        return parentColumns.stream().map(label -> names.indexOf(label.toLowerCase(Locale.ROOT))).toList();
    }
}
