package io.nokv.sql.mount;

import io.nokv.sql.parse.Change;
import io.nokv.sql.parse.GivenRows;
import java.util.ArrayList;
import java.util.List;

/**
 * A column of a change's query with an inode number that is written.
 *
 * @param column its index
 * @param mount index of the column with the mount of the row; -1: the session's
 */
record WrittenNumber(int column, int mount) {
    /** @param change null for a query */
    static List<WrittenNumber> of(Change change, GivenRows rows) {
        List<WrittenNumber> all = new ArrayList<>();
        if (rows != null) {
            for (int i = 0; i < rows.shared().size(); i++) {
                if (MountFacts.NUMBERS.contains(rows.shared().get(i).column().name())) {
                    all.add(new WrittenNumber(i, rows.shared().get(i).mount()));
                }
            }
        } else if (change != null && change.verb() == Change.Verb.MERGE) {
            for (Change.Action action : change.actions()) {
                List<String> given = action.change().given();
                int mount = action.change().verb() != Change.Verb.INSERT
                        ? change.known().indexOf("mount")
                        : given.contains("mount") ? action.offset() + given.indexOf("mount") : -1;
                for (int i = 0; i < given.size(); i++) {
                    if (MountFacts.NUMBERS.contains(given.get(i))) {
                        all.add(new WrittenNumber(action.offset() + i, mount));
                    }
                }
            }
        } else if (change != null) {
            List<String> columns = new ArrayList<>(change.known());
            columns.addAll(change.given());
            for (int i = change.known().size(); i < columns.size(); i++) {
                if (MountFacts.NUMBERS.contains(columns.get(i))) {
                    all.add(new WrittenNumber(i, columns.indexOf("mount")));
                }
            }
        }
        return all;
    }
}
