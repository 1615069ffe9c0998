package io.nokv.sql.session;

import io.nokv.base.port.Scheduler;
import io.nokv.sql.api.Notifications;
import io.nokv.sql.api.SqlExecutor;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The channels on which a client listens. One flow for each channel moves its notifications into a short queue, and waits while that is full, so a slow
 * client falls behind in the watch and costs no memory. The methods are for the thread that serves the client.
 */
public final class Listeners {
    private static final int MAX_CHANNELS = 64;
    private static final int MAX_QUEUED = 256;
    /** How long a channel's flow waits before it checks whether it should end. */
    private static final long WAIT_MILLIS = 100;
    private static final long FULL_QUEUE_PAUSE_NANOS = 10_000_000;

    /** The connection. Both methods are called from the flows of channels. */
    public interface Client {
        /** Requests a call of {@link Listeners#drain} if the client is idle. */
        void notificationsArrived();

        /** Ends the connection, because notifications would be lost. */
        void end(SqlFailure why);
    }

    private record Notification(Channel channel, String payload) {}

    private final class Channel {
        final String name;
        final Notifications source;
        boolean started;
        volatile boolean ended;

        Channel(String name, Notifications source) {
            this.name = name;
            this.source = source;
        }

        void follow(Client client, Scheduler scheduler) {
            try (source) {
                while (!ended) {
                    if (queue.size() >= MAX_QUEUED) {
                        scheduler.pause(FULL_QUEUE_PAUSE_NANOS);
                        continue;
                    }
                    String payload = source.next(WAIT_MILLIS);
                    if (payload != null) {
                        queue.add(new Notification(this, payload));
                        client.notificationsArrived();
                    }
                }
            } catch (RuntimeException e) {
                if (!ended) {
                    client.end(SqlErrors.of(e));
                }
            }
        }
    }

    private final SqlExecutor executor;
    private final Map<String, Channel> open = new HashMap<>();
    private final BlockingQueue<Notification> queue = new LinkedBlockingQueue<>();
    private @Nullable Consumer<Channel> starter;
    /** The channels in the current transaction, and those that are in effect. Both sets are immutable. */
    private Set<String> wanted = Set.of();
    private Set<String> committed = Set.of();

    Listeners(SqlExecutor executor) {
        this.executor = executor;
    }

    public void attach(Client client, Scheduler scheduler) {
        starter = channel -> scheduler.execute("postgres-listen", () -> channel.follow(client, scheduler));
    }

    void listen(String name) {
        if (starter == null) {
            throw SqlState.NOT_SUPPORTED.failure("LISTEN is not supported over JDBC")
                    .withHint("use a PostgreSQL client");
        }
        if (!open.containsKey(name)) {
            if (open.size() == MAX_CHANNELS) {
                throw SqlState.LIMIT_EXCEEDED.failure("a session may listen on at most " + MAX_CHANNELS + " channels");
            }
            open.put(name, new Channel(name, executor.listen(name)));
        }
        wanted = Stream.concat(wanted.stream(), Stream.of(name)).collect(Collectors.toUnmodifiableSet());
    }

    /** @param name null for all channels */
    void unlisten(@Nullable String name) {
        wanted = wanted.stream().filter(other -> name != null && !other.equals(name))
                .collect(Collectors.toUnmodifiableSet());
    }

    Set<String> savepoint() {
        return wanted;
    }

    void rollbackTo(Set<String> savepoint) {
        wanted = savepoint;
    }

    /** Makes LISTEN and UNLISTEN take effect at the end of a transaction, or undoes them. */
    void endTransaction(boolean commit) {
        committed = commit ? wanted : committed;
        wanted = committed;
        if (open.isEmpty()) {
            return;
        }
        for (Channel channel : List.copyOf(open.values())) {
            if (!committed.contains(channel.name)) {
                open.remove(channel.name);
                channel.ended = true;
                if (!channel.started) {
                    channel.source.close();
                }
            } else if (!channel.started) {
                Objects.requireNonNull(starter).accept(channel);
                channel.started = true;
            }
        }
    }

    /** Passes the channel and the payload of each notification that has arrived to {@code receiver}. */
    public void drain(BiConsumer<String, String> receiver) {
        for (int left = queue.size(); left > 0; left--) {
            Notification next = queue.remove();
            if (!next.channel.ended) {
                receiver.accept(next.channel.name, next.payload);
            }
        }
    }

    void close() {
        unlisten(null);
        endTransaction(true);
    }
}
