package io.nokv.system.expressions;

import java.util.List;

/**
 * The response to a statement.
 *
 * @param types the OIDs of the columns
 * @param parameters the OIDs of the parameters; empty if the protocol does not report them
 * @param rows each value as text, or as hexadecimal digits if it was sent in binary
 * @param state the SQLSTATE, or null if the statement succeeded
 */
record Result(List<Integer> types, List<Integer> parameters, List<List<String>> rows, String state, String message) {
    static Result failure(String state, String message) {
        return new Result(List.of(), List.of(), List.of(), state, message);
    }

    boolean failed() {
        return state != null;
    }

    @Override
    public String toString() {
        String text = failed() ? state + " " + message : "types " + types + " parameters " + parameters + " " + rows;
        return text.length() > 500 ? text.substring(0, 500) + "..." : text;
    }
}
