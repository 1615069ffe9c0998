package io.nokv.sql.pgcatalog;

import java.util.Arrays;
import java.util.List;

/** PostgreSQL's privileges on tables, with their letters in an ACL item. */
enum TablePrivilege {
    INSERT('a'), SELECT('r'), UPDATE('w'), DELETE('d'), TRUNCATE('D'), REFERENCES('x'), TRIGGER('t');

    private final char letter;

    TablePrivilege(char letter) {
        this.letter = letter;
    }

    static List<TablePrivilege> in(String letters) {
        return Arrays.stream(values()).filter(privilege -> letters.indexOf(privilege.letter) >= 0).toList();
    }
}
