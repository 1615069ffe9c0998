package io.nokv.sql.expr;

/** An expression that returns a field of the input row, and therefore allocates nothing. */
public record InputField(int position) implements Expr {
    @Override
    public Object eval(Object[] row, Frame frame) {
        return row[position];
    }
}
