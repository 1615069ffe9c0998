package io.nokv.system.answers;

/** Types of expressions; INTEGER and BIGINT count as one. */
enum Type {
    LONG("BIGINT"), TEXT("VARCHAR"), BOOL("BOOLEAN"), TIME("TIMESTAMP"), DATE("DATE");

    final String sql;

    Type(String sql) {
        this.sql = sql;
    }
}
