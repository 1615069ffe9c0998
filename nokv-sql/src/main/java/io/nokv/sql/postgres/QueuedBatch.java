package io.nokv.sql.postgres;

import io.nokv.sql.api.SqlFailure;
import java.util.ArrayList;
import java.util.List;

/**
 * The executions of one prepared statement that a client has sent in a row, as drivers do for a batch. Each is a Bind and an Execute of the unnamed
 * portal, perhaps with a Describe between them.
 */
record QueuedBatch(List<Row> rows) {
    record Row(Request.Bind bind, boolean isDescribed) {
        int messages() {
            return isDescribed ? 3 : 2;
        }
    }

    /** Reads the executions of a statement at the start of a queue. It omits the last one, whose portal the following messages may use. */
    static QueuedBatch of(String statement, List<Frame> queue) {
        List<Row> rows = new ArrayList<>();
        try {
            for (int at = 0; at + 2 < queue.size() && queue.get(at).type() == 'B'; at += rows.getLast().messages()) {
                boolean isDescribed = queue.get(at + 1).type() == 'D';
                if (!(Request.of(queue.get(at)) instanceof Request.Bind bind) || !bind.portal().isEmpty()
                        || !bind.statement().equals(statement)
                        || (isDescribed && !Request.of(queue.get(at + 1)).equals(new Request.Describe(true, "")))
                        || !(Request.of(queue.get(at + (isDescribed ? 2 : 1))) instanceof Request.Execute execute)
                        || !execute.portal().isEmpty()) {
                    break;
                }
                rows.add(new Row(bind, isDescribed));
            }
        } catch (SqlFailure _) {
            // A malformed message ends the connection when its turn comes.
        }
        return new QueuedBatch(rows.isEmpty() ? rows : rows.subList(0, rows.size() - 1));
    }
}
