package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.Rows;
import java.util.Iterator;
import java.util.List;

/** The rows of a list. */
final class Listed implements Rows<Object> {
    private final Iterator<?> rows;

    Listed(List<?> rows) {
        this.rows = rows.iterator();
    }

    @Override
    public Object next() {
        return rows.hasNext() ? rows.next() : null;
    }

    @Override
    public void close() {}
}
