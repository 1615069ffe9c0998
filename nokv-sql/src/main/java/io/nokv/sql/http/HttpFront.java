package io.nokv.sql.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import io.nokv.base.login.FailedLogins;
import io.nokv.base.memory.Reservation;
import io.nokv.base.release.ProductRelease;
import io.nokv.base.system.ClientListener;
import io.nokv.base.system.DescriptorBudget;
import io.nokv.base.system.LocalPeer;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.CommonName;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.avatica.Failures;
import io.nokv.sql.avatica.NokvMeta;
import io.nokv.sql.avatica.ReplayCache;
import io.nokv.sql.avatica.RequestContext;
import io.nokv.sql.avatica.SessionHeaders;
import io.nokv.sql.avatica.TransactionCookie;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.apache.calcite.avatica.remote.AvaticaRuntimeException;

/**
 * One HTTP connection: collects a request within its limit, has it served, writes the answer, then takes the next one.
 * Everything here but logins runs on the connection's event loop.
 */
final class HttpFront extends ChannelInboundHandlerAdapter {
    private static final String CANCEL_PATH = "/-/cancel";

    private static final String LOGIN_PATH = "/-/login";
    private static final String PROBE_PATH = "/-/probe";
    /** Of one connection that sends on without waiting for answers. */
    private static final int MAX_BACKLOG = 64;

    private final AvaticaEndpoint endpoint;
    private final ArrayDeque<HttpObject> backlog = new ArrayDeque<>();

    private HttpRequest head;
    private ByteBuf body;
    private boolean tooLarge;
    /** Other requests have bodies so large that there is no room for this one. */
    private boolean crowdedOut;
    /** Counted in at the endpoint, until the answer is there. */
    private long taken;
    /** Of the login that has begun; null: none. */
    private Authenticator.PasswordExchange login;
    /** Who has logged in on this connection, empty when it was let in while there were no users; null: nobody. */
    private String user;
    /** What is being served; null: nothing. */
    private RequestDesk.Served served;
    /** Null unless NoKV's driver uses this channel for an open connection. */
    private NokvMeta.Socket socket;
    private boolean closedForIdleness;
    /** The cookie of the request whose response is written next, or null. */
    private TransactionCookie cookie;
    /** The session headers of the request whose response is written next, or null. */
    private SessionHeaders session;
    /** Whether that request has stated the client's release. The response then states the server's. */
    private boolean statesRelease;
    /** The notices of that request. */
    private final NoticeHeaders notices = new NoticeHeaders();

    /** The id of the request that is being received or executed, or null. */
    private volatile String requestId;
    private final TransferWatch transfers;

    HttpFront(AvaticaEndpoint endpoint, TransferWatch transfers) {
        this.endpoint = endpoint;
        this.transfers = transfers;
    }

    String requestId() {
        return requestId;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        endpoint.channelOpened(ctx.channel());
        ctx.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        endpoint.channelClosed(ctx.channel());
        giveBodyBack();
        if (served != null) {
            served.clientGone();
        }
        if (socket != null) {
            socket.closed(!closedForIdleness);
        }
        dropBody();
        for (HttpObject waiting = backlog.poll(); waiting != null; waiting = backlog.poll()) {
            ReferenceCountUtil.release(waiting);
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof IdleStateEvent && served == null) {
            closedForIdleness = true;
            ctx.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        HttpObject part = (HttpObject) message;
        if (served == null) {
            take(ctx, part);
        } else if (backlog.size() < MAX_BACKLOG) {
            backlog.add(part);
            ctx.channel().config().setAutoRead(false);
        } else {
            ReferenceCountUtil.release(part);
            ctx.close();
        }
    }

    private void take(ChannelHandlerContext ctx, HttpObject part) {
        try {
            if (part.decoderResult().isFailure()) {
                plain(ctx, HttpResponseStatus.BAD_REQUEST, "malformed HTTP request\n");
                return;
            }
            if (part instanceof HttpRequest request) {
                begin(ctx, request);
            }
            if (part instanceof HttpContent content && head != null) {
                collect(content.content());
                if (content instanceof LastHttpContent) {
                    complete(ctx);
                }
            }
        } finally {
            ReferenceCountUtil.release(part);
        }
    }

    private void begin(ChannelHandlerContext ctx, HttpRequest request) {
        dropBody();
        giveBodyBack();
        if (!request.method().equals(HttpMethod.POST)) {
            plain(ctx, HttpResponseStatus.METHOD_NOT_ALLOWED,
                    "This is NoKV's JDBC port. It takes Avatica requests by POST; connect with jdbc:nokv://.\n");
            return;
        }
        head = request;
        requestId = request.headers().get("X-Nokv-Request-Id");
        tooLarge = HttpUtil.getContentLength(request, 0L) > endpoint.options().maxRequestBytes();
        if (HttpUtil.is100ContinueExpected(request)) {
            ctx.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE,
                    Unpooled.EMPTY_BUFFER));
        }
    }

    /** What is beyond the limit is read and thrown away, so that the client gets to read why; its start is kept. */
    private void collect(ByteBuf content) {
        int have = body == null ? 0 : body.readableBytes();
        if (have + content.readableBytes() > endpoint.options().maxRequestBytes()) {
            tooLarge = true;
        }
        if (!tooLarge && !crowdedOut) {
            // Once as it comes, once as an array.
            long room = 2L * content.readableBytes();
            crowdedOut = !endpoint.takeBody(room);
            taken += crowdedOut ? 0 : room;
        }
        boolean dropped = tooLarge || crowdedOut;
        if (dropped && have > 0) {
            return;
        }
        if (body == null) {
            int expected = HttpUtil.getContentLength(head, 0);
            body = Unpooled.buffer(dropped ? 16 : Math.max(256, Math.min(expected, 64 << 10)));
        }
        body.writeBytes(content, dropped ? Math.min(content.readableBytes(), 16) : content.readableBytes());
    }

    private void complete(ChannelHandlerContext ctx) {
        transfers.requestComplete();
        HttpRequest request = head;
        byte[] bytes = new byte[body == null ? 0 : body.readableBytes()];
        if (body != null) {
            body.readBytes(bytes);
        }
        boolean refusedAsTooLarge = tooLarge;
        boolean refusedAsCrowdedOut = crowdedOut;
        dropBody();
        boolean keepAlive = HttpUtil.isKeepAlive(request) && !endpoint.draining();
        if (refusedAsTooLarge) {
            refuse(ctx, bytes, keepAlive, Failures.of("54000", "REQUEST_TOO_LARGE",
                    "the request exceeds the limit of " + endpoint.options().maxRequestBytes() + " bytes"));
            return;
        }
        if (refusedAsCrowdedOut) {
            refuse(ctx, bytes, keepAlive, Failures.of("53000", "OVERLOADED",
                    "the server is processing too many large requests; try again later"));
            return;
        }
        HttpHeaders headers = request.headers();
        if (TlsOnly.isMissing(ctx)) {
            refuse(ctx, bytes, false, Failures.of("08001", "TLS_REQUIRED",
                    "this server accepts only TLS connections; connect with sslmode=verify-full"));
            return;
        }
        if (headers.contains(HttpHeaderNames.ORIGIN)) {
            refuse(ctx, bytes, false, Failures.of("28000", "ORIGIN_REFUSED",
                    "requests from web pages (with an Origin header) are not allowed"));
            return;
        }
        String path = new QueryStringDecoder(request.uri()).path();
        // NoKV's driver has sent the first header in every release, and the second since 0.8.0.
        if (headers.contains("X-Nokv-Connection") && !headers.contains(SessionHeaders.REQUEST)) {
            refuse(ctx, bytes, false, Failures.of("08004", "CLIENT_TOO_OLD",
                    ProductRelease.clientTooOld("the JDBC driver")));
            return;
        }
        statesRelease = headers.contains(ProductRelease.HEADER);
        if (path.equals(LOGIN_PATH)) {
            logIn(ctx, keepAlive, bytes, caller(ctx, headers));
            return;
        }
        identify(ctx, keepAlive, bytes, caller(ctx, headers),
                principal -> answer(ctx, keepAlive, bytes, headers, path, principal));
    }

    private static Caller caller(ChannelHandlerContext ctx, HttpHeaders headers) {
        SslHandler tls = ctx.pipeline().get(SslHandler.class);
        boolean local = ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress().isLoopbackAddress();
        return new Caller(tls != null || local, tls == null ? null : CommonName.of(tls.engine().getSession()),
                headers.get(HttpHeaderNames.AUTHORIZATION), FailedLogins.addressOf(ctx.channel().remoteAddress()),
                new LocalPeer(ctx.channel().localAddress(), ctx.channel().remoteAddress()));
    }

    /** One of the two messages of a login; the users may have to be read for it. */
    private void logIn(ChannelHandlerContext ctx, boolean keepAlive, byte[] bytes, Caller caller) {
        giveBodyBack();
        served = () -> {};
        endpoint.scheduler().execute("jdbc-login", () -> {
            try {
                ReplayCache.Answer answer = loginAnswer(new String(bytes, StandardCharsets.UTF_8), caller);
                ctx.executor().execute(() -> {
                    write(ctx, keepAlive, "text/plain;charset=utf-8", HttpResponseStatus.valueOf(answer.status()),
                            answer.body());
                    goOn(ctx);
                });
            } catch (RuntimeException e) {
                ctx.close();
            }
        });
    }

    /** On a flow, while the event loop takes nothing of this connection. */
    private ReplayCache.Answer loginAnswer(String message, Caller caller) {
        try {
            if (login == null) {
                login = endpoint.authenticator().exchange(null, caller);
            }
            byte[] answer = utf8(login.answer(message));
            user = login.user();
            login = user == null ? login : null;
            return new ReplayCache.Answer(200, answer);
        } catch (NamespaceException e) {
            HttpResponseStatus status = e.reason() == Reason.OVERLOADED
                    ? HttpResponseStatus.SERVICE_UNAVAILABLE
                    : login == null ? HttpResponseStatus.FORBIDDEN : HttpResponseStatus.UNAUTHORIZED;
            user = null;
            login = null;
            return new ReplayCache.Answer(status.code(), utf8(e.getMessage()));
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Goes on when it is known who sends the request; a password that was not seen before takes a while. */
    private void identify(ChannelHandlerContext ctx, boolean keepAlive, byte[] bytes, Caller caller,
            Consumer<String> then) {
        String known;
        try {
            known = user != null ? user : endpoint.authenticator().userAtOnce(caller);
            if (known != null && known.isEmpty()) {
                user = known;
            }
        } catch (NamespaceException e) {
            refuseCaller(ctx, bytes, keepAlive, caller, e);
            return;
        }
        if (known != null) {
            then.accept(known);
            return;
        }
        served = () -> {};
        endpoint.scheduler().execute("jdbc-login", () -> {
            String found;
            try {
                found = endpoint.authenticator().user(caller);
            } catch (RuntimeException e) {
                ctx.executor().execute(() -> {
                    refuseCaller(ctx, bytes, keepAlive, caller, e);
                    goOn(ctx);
                });
                return;
            }
            ctx.executor().execute(() -> {
                served = null;
                then.accept(found);
                if (served == null) {
                    goOn(ctx);
                }
            });
        });
    }

    /** Clients that know HTTP name the user when they are asked to. */
    private void refuseCaller(ChannelHandlerContext ctx, byte[] bytes, boolean keepAlive, Caller caller,
            RuntimeException why) {
        giveBodyBack();
        HttpResponseStatus status = caller.authorization() == null
                ? HttpResponseStatus.UNAUTHORIZED
                : HttpResponseStatus.INTERNAL_SERVER_ERROR;
        write(ctx, keepAlive, WireCodec.of(bytes).contentType(), status,
                RequestDesk.refusal(bytes, Failures.translate(why)).body());
    }

    private void answer(ChannelHandlerContext ctx, boolean keepAlive, byte[] bytes, HttpHeaders headers, String path,
            String principal) {
        if (path.equals(PROBE_PATH)) {
            giveBodyBack();
            boolean isLost = endpoint.hasLost(headers.get("X-Nokv-Probed-Connection"),
                    headers.get("X-Nokv-Probed-Request"), principal);
            write(ctx, keepAlive, "text/plain;charset=utf-8", HttpResponseStatus.OK, utf8(isLost ? "lost" : "wait"));
            return;
        }
        Reservation memory = endpoint.newResponseMemory();
        cookie = new TransactionCookie(headers.get(HttpHeaderNames.COOKIE));
        String deferred = headers.get(SessionHeaders.REQUEST);
        session = deferred == null ? null : new SessionHeaders(deferred);
        RequestContext context = new RequestContext(principal, path.startsWith("/") ? path.substring(1) : path,
                number(headers, "X-Nokv-Timeout-Millis"), number(headers, "X-Nokv-Max-Rows"), memory, cookie,
                notices::add, session,
                ctx.channel().remoteAddress() instanceof InetSocketAddress client ? client : null);
        if (path.equals(CANCEL_PATH)) {
            serve(ctx, keepAlive, bytes, false, memory, answered -> endpoint.desk().cancel(context, bytes, answered));
            return;
        }
        if (ClientListener.isSurplus(ctx.channel().localAddress(), ctx.channel().remoteAddress())) {
            refuse(ctx, bytes, false,
                    Failures.of("53300", "TOO_MANY_CONNECTIONS", DescriptorBudget.ofProcess().tooManyConnections()));
            return;
        }
        if (!endpoint.admit(ctx.channel())) {
            refuse(ctx, bytes, keepAlive,
                    Failures.of("53000", "OVERLOADED", "the server is processing too many requests; try again later"));
            return;
        }
        RequestDesk.Envelope envelope = new RequestDesk.Envelope(context, headers.get("X-Nokv-Connection"),
                headers.get("X-Nokv-Request-Id"), bytes);
        if (socket == null && keepAlive) {
            socket = endpoint.desk().socketOf(envelope);
        }
        serve(ctx, keepAlive, bytes, true, memory, answered -> endpoint.desk().serve(envelope, answered));
    }

    private interface Work {
        /** Does not wait; {@code answered} hears the answer once, on any flow. */
        RequestDesk.Served start(Consumer<ReplayCache.Answer> answered);
    }

    /**
     * Reads on until the client sends more: so it is seen when the client goes.
     *
     * @param counted whether the request was admitted and has to be counted out when its answer is sent
     */
    private void serve(ChannelHandlerContext ctx, boolean keepAlive, byte[] bytes, boolean counted, Reservation memory,
            Work work) {
        served = work.start(answer -> {
            memory.overdraw(answer.body().length);
            ctx.executor()
                    .execute(() -> finish(ctx, keepAlive, bytes, counted, answer).addListener(_ -> memory.close()));
        });
    }

    private ChannelFuture finish(ChannelHandlerContext ctx, boolean keepAlive, byte[] request, boolean counted,
            ReplayCache.Answer answer) {
        ChannelFuture written = write(ctx, keepAlive, WireCodec.of(request).contentType(), answer);
        if (counted) {
            written.addListener(_ -> endpoint.finished());
        }
        giveBodyBack();
        goOn(ctx);
        return written;
    }

    /** With what came in the meantime. */
    private void goOn(ChannelHandlerContext ctx) {
        served = null;
        while (served == null && !backlog.isEmpty()) {
            take(ctx, backlog.poll());
        }
        if (served == null) {
            ctx.channel().config().setAutoRead(true);
        }
    }

    private void giveBodyBack() {
        endpoint.giveBodyBack(taken);
        taken = 0;
    }

    private void refuse(ChannelHandlerContext ctx, byte[] bytes, boolean keepAlive, AvaticaRuntimeException why) {
        giveBodyBack();
        write(ctx, keepAlive, WireCodec.of(bytes).contentType(), RequestDesk.refusal(bytes, why));
    }

    private ChannelFuture write(ChannelHandlerContext ctx, boolean keepAlive, String contentType,
            ReplayCache.Answer answer) {
        return write(ctx, keepAlive, contentType,
                answer.status() == 200 ? HttpResponseStatus.OK : HttpResponseStatus.INTERNAL_SERVER_ERROR,
                answer.body());
    }

    private ChannelFuture write(ChannelHandlerContext ctx, boolean keepAlive, String contentType,
            HttpResponseStatus status, byte[] body) {
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status,
                Unpooled.wrappedBuffer(body));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
        if (status.equals(HttpResponseStatus.UNAUTHORIZED)) {
            response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"NoKV\"");
        }
        if (cookie != null && cookie.responseHeader() != null) {
            response.headers().set(HttpHeaderNames.SET_COOKIE, cookie.responseHeader());
        }
        if (session != null && session.state() != null) {
            response.headers().set(SessionHeaders.RESPONSE, session.state());
        }
        if (session != null && session.hasRemoteTables()) {
            response.headers().set(SessionHeaders.REMOTE_TABLES, "true");
        }
        if (statesRelease) {
            response.headers().set(ProductRelease.HEADER, ProductRelease.CURRENT);
        }
        session = null;
        cookie = null;
        requestId = null;
        notices.moveTo(response.headers());
        HttpUtil.setContentLength(response, body.length);
        if (keepAlive && !endpoint.draining()) {
            return transfers.sending(ctx.writeAndFlush(response));
        }
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return transfers.sending(ctx.writeAndFlush(response)).addListener(ChannelFutureListener.CLOSE);
    }

    private void plain(ChannelHandlerContext ctx, HttpResponseStatus status, String text) {
        dropBody();
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status,
                Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8)));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, "text/plain;charset=utf-8")
                .set(HttpHeaderNames.ALLOW, "POST").set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        HttpUtil.setContentLength(response, response.content().readableBytes());
        ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    private static long number(HttpHeaders headers, String name) {
        String value = headers.get(name);
        try {
            return value == null ? 0 : Math.max(0, Long.parseLong(value.trim()));
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    private void dropBody() {
        head = null;
        tooLarge = false;
        crowdedOut = false;
        if (body != null) {
            body.release();
            body = null;
        }
    }
}
