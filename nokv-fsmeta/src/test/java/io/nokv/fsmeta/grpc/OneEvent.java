package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.WatchEvent;

/** A watch that delivers one event. */
final class OneEvent implements Watch {
    private WatchEvent event;

    OneEvent(WatchEvent event) {
        this.event = event;
    }

    @Override
    public long cursor() {
        return 17;
    }

    @Override
    public synchronized WatchEvent next(long timeoutMillis) {
        WatchEvent out = event;
        event = null;
        return out;
    }

    @Override
    public void close() {}
}
