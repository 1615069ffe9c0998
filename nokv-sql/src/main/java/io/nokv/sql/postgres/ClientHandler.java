package io.nokv.sql.postgres;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.nokv.base.login.FailedLogins;
import io.nokv.base.memory.Reservation;
import io.nokv.base.system.ClientListener;
import io.nokv.base.system.DescriptorBudget;
import io.nokv.base.system.LocalPeer;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.CommonName;
import io.nokv.sql.api.Backend;
import io.nokv.sql.api.SqlExecutor;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.session.Listeners;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One connection. On the event loop it takes what the client sends into a queue; one flow at a time serves the queue, in
 * order. The event loop takes the flow's place for prepared point queries that need no wait, which saves two thread switches
 * for each. The monitor guards the queue only.
 */
final class ClientHandler extends ChannelInboundHandlerAdapter implements Listeners.Client {
    private static final int VERSION = 3;
    /** One read of libpq may take only this much. The rest of a larger record would stay in its TLS buffer while it waits for the socket. */
    private static final int MAX_TLS_RECORD_BYTES = 8 << 10;
    private static final int CANCEL = 80_877_102;
    private static final int TLS = 80_877_103;
    private static final int GSS = 80_877_104;
    /** As in PostgreSQL. */
    private static final int LOGIN_SECONDS = 60;
    /** Of a client that sends on without waiting for answers; then it has to. */
    private static final int MOST_QUEUED = 1_000;
    private static final long MOST_QUEUED_BYTES = 256 << 10;
    /** The limit while the memory budget is under pressure. */
    private static final long MIN_QUEUED_BYTES = 16 << 10;
    /** What the event loop serves of one client at a time; its other clients wait meanwhile. */
    private static final int MOST_ON_LOOP = 64;
    private static final int MOST_BYTES_ON_LOOP = 8 << 10;
    private static final long CANCEL_RETRY_NANOS = 5_000_000L;

    private final PostgresEndpoint endpoint;
    private final int process;
    private final int secret;
    private final ArrayDeque<Frame> queue = new ArrayDeque<>();
    private long queuedBytes;
    /** The small messages in the queue; the decoder has reserved the large ones. */
    private Reservation queueMemory;
    private ChannelHandlerContext ctx;
    private Output out;
    /** Whether a flow serves the queue. */
    private boolean serving;
    /** The client is gone, or is to go. */
    private boolean gone;
    private boolean ended;
    /** Whether notifications have arrived since they were last sent. */
    private boolean notified;
    /** Null once the client was let in. */
    private Login login;
    private volatile PostgresSession session;
    private InetSocketAddress clientAddress;
    private InetSocketAddress serverAddress;
    /** Null until the client has logged in. */
    private volatile Backend backend;
    /** The last query for which a cancel request has arrived, as counted by {@link PostgresSession#completedQueries}. */
    private long cancelledQuery = -1;
    /** The number of completed queries when a message last left the queue. */
    private long completedAtLastDrop;
    /** The start or end that nobody has heard of yet; null: none. */
    private SqlFailure refusal;
    /** The timer for the idle timeout that the client has set; null unless the client is idle. */
    private Future<?> idleTimer;
    /** Counts the times that serving has begun, so that a timer which fires late has no effect. */
    private long claims;
    /** The messages that are served one by one, because their batch could not run as one statement. */
    private int singleMessages;

    ClientHandler(PostgresEndpoint endpoint, int process, int secret) {
        this.endpoint = endpoint;
        this.process = process;
        this.secret = secret;
    }

    // ---- on the event loop ------------------------------------------------------------------------------------

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ctx = context;
        clientAddress = (InetSocketAddress) context.channel().remoteAddress();
        serverAddress = (InetSocketAddress) context.channel().localAddress();
        out = new Output(context.channel(), endpoint.scheduler(), endpoint.memory().responses());
        queueMemory = new Reservation(endpoint.memory().requests(), MIN_QUEUED_BYTES);
        login = new Login(endpoint.engine(), endpoint.options(), endpoint.authenticator(), out);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!endpoint.opened(process, this)) {
            end(new SqlFailure("53300", "TOO_MANY_CONNECTIONS", "sorry, too many clients already", null));
        }
        context.executor().schedule(() -> {
            if (session == null) {
                context.close();
            }
        }, LOGIN_SECONDS, TimeUnit.SECONDS);
        context.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        out.changed();
        end(null);
        PostgresSession known = session;
        if (known != null) {
            known.cancelAll();
        }
        context.fireChannelInactive();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        out.changed();
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            PostgresSession known = session;
            if (known == null || out.isBlocked()
                    || (!isServing() && context.pipeline().get(FrameDecoder.class).holdsMemory())) {
                context.close();
            } else if (known.inTransaction() && !isServing()) {
                end(idleTimeout(true));
            }
        }
        context.fireUserEventTriggered(event);
    }

    private static SqlFailure idleTimeout(boolean inTransaction) {
        return inTransaction
                ? new SqlFailure("25P03", "IDLE_IN_TRANSACTION",
                        "terminating connection due to idle-in-transaction timeout", null)
                : new SqlFailure("57P05", "IDLE_SESSION", "terminating connection due to idle-session timeout", null);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof DecoderException && cause.getCause() instanceof SqlFailure failure) {
            end(failure);
        } else {
            context.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Frame frame = (Frame) message;
        if (frame.type() != Frame.STARTUP) {
            enqueue(frame);
            return;
        }
        try {
            startup(frame);
        } catch (SqlFailure e) {
            end(e);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (claim()) {
            boolean done = false;
            try {
                done = serveOnLoop();
            } finally {
                if (!done) {
                    handOver();
                }
            }
        }
        context.fireChannelReadComplete();
    }

    /** False when a flow has to go on with the queue. */
    private boolean serveOnLoop() {
        PostgresSession known = session;
        if (known == null || endpoint.isDraining()) {
            return false;
        }
        for (int served = 0; served < MOST_ON_LOOP; served++) {
            Frame frame = peek();
            if (frame == null) {
                return pause(0);
            }
            if (frame.body().length > MOST_BYTES_ON_LOOP) {
                return false;
            }
            Request request;
            try {
                request = Request.of(frame);
            } catch (SqlFailure _) {
                // The flow reads it again, and ends the connection.
                return false;
            }
            if (!known.tryServe(request)) {
                return false;
            }
            drop(frame);
        }
        return false;
    }

    private void startup(Frame frame) {
        MessageReader in = new MessageReader(frame.body());
        int version = in.int32();
        FrameDecoder decoder = ctx.pipeline().get(FrameDecoder.class);
        switch (version) {
            case CANCEL -> {
                endpoint.cancel(in.int32(), in.int32());
                ctx.close();
            }
            case GSS -> ctx.writeAndFlush(Unpooled.wrappedBuffer(new byte[]{'N'}));
            case TLS -> beginTls(decoder);
            default -> {
                if (version >>> 16 != VERSION) {
                    throw new SqlFailure("0A000", "NOT_SUPPORTED", "unsupported frontend protocol " + (version >>> 16)
                            + "." + (version & 0xFFFF) + ": server supports 3.0 to 3.0", null);
                }
                if (endpoint.options().tls() != null && ctx.pipeline().get(SslHandler.class) == null) {
                    throw new SqlFailure("28000", "TLS_REQUIRED",
                            "this server accepts only TLS connections", null).withHint("use sslmode=verify-full");
                }
                if (ClientListener.isSurplus(serverAddress, clientAddress)) {
                    throw new SqlFailure("53300", "TOO_MANY_CONNECTIONS",
                            DescriptorBudget.ofProcess().tooManyConnections(), null);
                }
                endpoint.checkLoginsAccepted();
                decoder.expectLetters();
                enqueue(frame);
            }
        }
    }

    private void beginTls(FrameDecoder decoder) {
        boolean has = endpoint.options().tls() != null && ctx.pipeline().get(SslHandler.class) == null;
        if (has && decoder.hasMore()) {
            // It would pass for something that came encrypted.
            throw MessageReader.malformed("received unencrypted data after SSL request");
        }
        ctx.writeAndFlush(Unpooled.wrappedBuffer(new byte[]{(byte) (has ? 'S' : 'N')}));
        if (has) {
            SslHandler tls = endpoint.options().tls().newHandler(ctx.alloc());
            tls.setWrapDataSize(MAX_TLS_RECORD_BYTES);
            ctx.pipeline().addFirst(tls);
        }
    }

    private Caller caller() {
        SslHandler tls = ctx.pipeline().get(SslHandler.class);
        boolean local = ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress().isLoopbackAddress();
        return new Caller(tls != null || local, tls == null ? null : CommonName.of(tls.engine().getSession()), null,
                FailedLogins.addressOf(ctx.channel().remoteAddress()),
                new LocalPeer(ctx.channel().localAddress(), ctx.channel().remoteAddress()));
    }

    // ---- the queue --------------------------------------------------------------------------------------------

    private synchronized boolean isServing() {
        return serving;
    }

    private synchronized void enqueue(Frame frame) {
        if (gone) {
            endpoint.limits().requestBytes().release(frame.taken());
            return;
        }
        queue.add(frame);
        queuedBytes += frame.body().length;
        queueMemory.overdraw(queueMemory.bytes() + (frame.taken() == 0 ? frame.body().length : 0));
        if (queue.size() >= MOST_QUEUED || queuedBytes > MOST_QUEUED_BYTES
                || (queue.size() > 1 && queuedBytes > MIN_QUEUED_BYTES && queueMemory.pool().isUnderPressure())) {
            ctx.channel().config().setAutoRead(false);
        }
    }

    /** The connection ends when what is being served has ended. @param why null when nobody hears it */
    @Override
    public void end(SqlFailure why) {
        synchronized (this) {
            if (!gone) {
                gone = true;
                refusal = why;
            }
            if (claim()) {
                handOver();
            }
        }
    }

    @Override
    public void notificationsArrived() {
        synchronized (this) {
            // The end of a transaction sends them, and a client in one must not seem active.
            notified |= !session.inTransaction();
            if (notified && claim()) {
                handOver();
            }
        }
    }

    private synchronized boolean takeNotified() {
        boolean was = notified && !gone;
        notified = false;
        return was;
    }

    /** Whether there is work that nobody serves; if so, it is the caller's until {@link #pause} or {@link #finish}. */
    private synchronized boolean claim() {
        if (serving || ended || !gone && !notified && queue.isEmpty()) {
            return false;
        }
        serving = true;
        claims++;
        if (idleTimer != null) {
            idleTimer.cancel(false);
            idleTimer = null;
        }
        endpoint.requests().begin();
        return true;
    }

    private void handOver() {
        endpoint.scheduler().execute("postgres-request", () -> serveAll(false));
    }

    private synchronized Frame peek() {
        return gone ? null : queue.peek();
    }

    /** The type of the message after the first; 0 when it has not come yet. */
    private synchronized char typeOfNext() {
        int at = 0;
        for (Frame frame : queue) {
            if (at++ == 1) {
                return frame.type();
            }
        }
        return 0;
    }

    private synchronized void drop(Frame frame) {
        queue.poll();
        PostgresSession known = session;
        completedAtLastDrop = known == null ? 0 : known.completedQueries();
        queuedBytes -= frame.body().length;
        queueMemory.resize(queueMemory.bytes() - (frame.taken() == 0 ? frame.body().length : 0));
        endpoint.limits().requestBytes().release(frame.taken());
        // The one that is left may wait for the next.
        if (queue.size() <= 1 && !ctx.channel().config().isAutoRead()) {
            ctx.channel().config().setAutoRead(true);
        }
    }

    /** False when there is something to do after all. @param most messages that may wait for those that follow them */
    private synchronized boolean pause(int most) {
        if (gone || notified || queue.size() > most) {
            return false;
        }
        serving = false;
        PostgresSession known = session;
        long idleMillis = known == null || !queue.isEmpty() ? 0 : known.idleMillis();
        if (idleMillis > 0) {
            long claim = claims;
            idleTimer = ctx.executor().schedule(() -> endIfIdleSince(claim), idleMillis, TimeUnit.MILLISECONDS);
        }
        endpoint.requests().end();
        return true;
    }

    private synchronized void endIfIdleSince(long claim) {
        if (claim == claims) {
            end(idleTimeout(session.inTransaction()));
        }
    }

    // ---- on flows ---------------------------------------------------------------------------------------------

    /** @param mayTakeLong whether this is a flow of long work */
    private void serveAll(boolean mayTakeLong) {
        while (true) {
            if (takeNotified()) {
                sendNotifications();
            }
            Frame frame = peek();
            if (frame == null) {
                if (pause(0)) {
                    return;
                }
                if (isGone()) {
                    finish();
                    return;
                }
                continue;
            }
            PostgresSession known = session;
            if (known == null) {
                logIn(frame);
                drop(frame);
                continue;
            }
            Request request;
            try {
                request = Request.of(frame);
            } catch (SqlFailure e) {
                drop(frame);
                end(e);
                continue;
            }
            if (request instanceof Request.Terminate) {
                end(null);
                continue;
            }
            char next = 0;
            if (known.wantsNext(request)) {
                next = typeOfNext();
                if (next == 0) {
                    if (pause(1)) {
                        return;
                    }
                    continue;
                }
            }
            boolean startsBatch = request instanceof Request.Bind bind && startsBatch(known, bind);
            if (!mayTakeLong && (startsBatch || known.mayTakeLong(request))) {
                try {
                    endpoint.scheduler().executeLong("postgres-statement", () -> serveAll(true));
                } catch (OutOfMemoryError e) {
                    end(new SqlFailure("53000", "OVERLOADED",
                            "the server has no thread left for this statement; try again later", null));
                    continue;
                }
                return;
            }
            if (!startsBatch || !serveBatch(known, (Request.Bind) request)) {
                serve(known, request, next == 'S');
                drop(frame);
                singleMessages = Math.max(0, singleMessages - 1);
            }
        }
    }

    private boolean startsBatch(PostgresSession known, Request.Bind bind) {
        return singleMessages == 0 && queued() > 2 * SqlExecutor.MIN_JOINED_ROWS && known.mayStartBatch(bind);
    }

    /** Returns false if it has served no message. */
    private boolean serveBatch(PostgresSession known, Request.Bind first) {
        List<Frame> frames = queuedFrames();
        QueuedBatch batch = QueuedBatch.of(first.statement(), frames);
        int rows = 0;
        try {
            rows = batch.rows().size() < SqlExecutor.MIN_JOINED_ROWS ? 0 : known.serveTogether(batch);
        } catch (RuntimeException | Error e) {
            // The client cannot even receive the error.
            end(null);
            return true;
        }
        int served = batch.rows().stream().limit(rows).mapToInt(QueuedBatch.Row::messages).sum();
        frames.subList(0, served).forEach(this::drop);
        if (rows < SqlExecutor.MIN_JOINED_ROWS) {
            singleMessages = 3 * (batch.rows().size() - rows);
        }
        return served > 0;
    }

    private synchronized int queued() {
        return queue.size();
    }

    private synchronized List<Frame> queuedFrames() {
        return List.copyOf(queue);
    }

    private void serve(PostgresSession known, Request request, boolean alone) {
        try {
            known.serve(request, alone);
        } catch (RuntimeException | Error e) {
            // Not even the error could be told.
            end(null);
        }
        boolean complete = request instanceof Request.Query || request instanceof Request.Sync;
        if (complete && endpoint.isDraining() && !known.inTransaction()) {
            end(PostgresEndpoint.shuttingDown());
        }
    }

    private void sendNotifications() {
        try {
            session.sendNotifications();
        } catch (SqlFailure _) {
            // The client has gone.
            end(null);
        }
    }

    private synchronized boolean isGone() {
        return gone;
    }

    private void logIn(Frame frame) {
        try {
            if (frame.type() == Frame.STARTUP) {
                login.start(frame.body(), caller());
            } else if (frame.type() == 'p') {
                login.answer(frame.body());
            } else {
                throw MessageReader.malformed("expected a password, got message type '" + frame.type() + "'");
            }
            if (login.isDone()) {
                if (!endpoint.limits().sessions().take(1)) {
                    throw new SqlFailure("53300", "TOO_MANY_CONNECTIONS", "the server has reached its limit of "
                            + endpoint.limits().sessions().most() + " connections", null);
                }
                open();
            }
        } catch (RuntimeException | Error e) {
            SqlFailure failure = io.nokv.sql.error.SqlErrors.of(e);
            end(failure.reason().equals("NOT_AUTHENTICATED")
                    ? new SqlFailure("28P01", "NOT_AUTHENTICATED", failure.getMessage(), e)
                    : failure);
        }
    }

    private void open() {
        PostgresSession opened = null;
        try {
            opened = login.open(process, secret);
        } finally {
            if (opened == null) {
                endpoint.limits().sessions().giveBack(1);
            }
        }
        // Before the client hears of it: from here on the session is closed with the connection, whenever that ends.
        session = opened;
        endpoint.counted(1);
        backend = new ConnectedClient(endpoint, this, opened, process, login.principal(), opened.mount(),
                login.sessionUser(), clientAddress, serverAddress, endpoint.clock().wallMillis());
        opened.attach(backend);
        endpoint.engine().sessions().add(backend);
        opened.transaction().listeners().attach(this, endpoint.scheduler());
        if (!ctx.channel().isActive()) {
            opened.cancelAll();
        }
        Reply.ready(out.buffer(), 'I');
        out.send();
    }

    /** The last thing that happens: the connection and all that it had are closed. */
    private void finish() {
        synchronized (this) {
            ended = true;
            queue.forEach(frame -> endpoint.limits().requestBytes().release(frame.taken()));
            queue.clear();
            queueMemory.close();
        }
        PostgresSession known = session;
        try {
            if (known != null) {
                known.close();
            }
        } finally {
            if (backend != null) {
                endpoint.engine().sessions().remove(backend);
            }
            if (known != null) {
                endpoint.limits().sessions().giveBack(1);
                endpoint.counted(-1);
            }
            out.drop();
            sayWhy();
            endpoint.closed(process);
            endpoint.requests().end();
        }
    }

    private void sayWhy() {
        if (refusal == null || !ctx.channel().isActive()) {
            ctx.close();
            return;
        }
        ByteBuf last = ctx.alloc().buffer();
        Reply.fields(last, 'E', ErrorFields.of(refusal, "FATAL", null));
        ctx.writeAndFlush(last).addListener(ChannelFutureListener.CLOSE);
    }

    Backend backend() {
        return backend;
    }

    /** Returns whether a cancel request has the key that this client received. */
    boolean hasKey(int key) {
        return key == secret;
    }

    /**
     * Cancels the query that is being served, and never a later one. A query that is still being planned is cancelled when it starts to run.
     * Does not wait.
     */
    void cancel() {
        PostgresSession known = session;
        if (known == null) {
            return;
        }
        known.cancelCopy();
        long query;
        synchronized (this) {
            query = known.completedQueries();
            // A client can read ReadyForQuery before the message that caused it leaves the queue.
            int unanswered = queue.size() - (query == completedAtLastDrop ? 0 : 1);
            if (!serving || unanswered <= 0 || cancelledQuery == query) {
                return;
            }
            cancelledQuery = query;
        }
        endpoint.scheduler().execute("postgres-cancel", () -> {
            while (known.completedQueries() == query && continuesToCancel()) {
                known.cancel(query);
                endpoint.scheduler().pause(CANCEL_RETRY_NANOS);
            }
        });
    }

    private synchronized boolean continuesToCancel() {
        if (!serving || ended) {
            cancelledQuery = -1;
        }
        return cancelledQuery != -1;
    }

    /** The server stops: what is being served may end. */
    void drain() {
        PostgresSession known = session;
        if (!isServing() && (known == null || !known.inTransaction())) {
            end(PostgresEndpoint.shuttingDown());
        }
    }

    /** The server stops now. */
    void cutOff() {
        end(PostgresEndpoint.shuttingDown());
        PostgresSession known = session;
        if (known != null) {
            known.cancelAll();
        }
    }
}
