package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.StoredTable;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** PostgreSQL's privileges on tables, with their letters in an ACL item. */
enum TablePrivilege {
    INSERT('a', StoredTable.INSERT), SELECT('r', StoredTable.SELECT), UPDATE('w', StoredTable.UPDATE),
    DELETE('d', StoredTable.DELETE), TRUNCATE('D', StoredTable.TRUNCATE), REFERENCES('x', StoredTable.REFERENCES),
    TRIGGER('t', 0);

    private final char letter;
    private final int bit;

    TablePrivilege(char letter, int bit) {
        this.letter = letter;
        this.bit = bit;
    }

    /** Returns the letters for bits of {@link StoredTable}. */
    static String letters(int bits) {
        return Arrays.stream(values()).filter(privilege -> (bits & privilege.bit) != 0)
                .map(privilege -> String.valueOf(privilege.letter)).collect(Collectors.joining());
    }

    static List<TablePrivilege> in(String letters) {
        return Arrays.stream(values()).filter(privilege -> letters.indexOf(privilege.letter) >= 0).toList();
    }
}
