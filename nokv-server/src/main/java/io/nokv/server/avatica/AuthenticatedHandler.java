package io.nokv.server.avatica;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.sql.avatica.TransactionCookie;
import io.nokv.sql.http.BlockingRequests;
import java.io.IOException;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import org.apache.calcite.avatica.remote.Service.RpcMetadataResponse;
import org.apache.calcite.avatica.server.AvaticaHandler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.handler.AbstractHandler;
import org.jspecify.annotations.Nullable;

/**
 * A handler that runs each request as the NoKV user whom the Avatica server has authenticated. It replaces Avatica's own handlers, which read requests of
 * any size and send stack traces to clients.
 */
final class AuthenticatedHandler extends AbstractHandler implements AvaticaHandler {
    private final BlockingRequests requests;
    private final Users users;

    AuthenticatedHandler(BlockingRequests requests, Users users) {
        this.requests = requests;
        this.users = users;
    }

    @Override
    public void handle(String target, Request base, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        base.setHandled(true);
        if (!request.getMethod().equals("POST")) {
            response.sendError(HttpServletResponse.SC_METHOD_NOT_ALLOWED, "this port accepts only POST");
            return;
        }
        // A browser that has cached the password would add it to the requests of any page.
        if (request.getHeader("Origin") != null) {
            response.sendError(HttpServletResponse.SC_FORBIDDEN, "requests from web pages are not allowed");
            return;
        }
        User user;
        try {
            user = find(request.getRemoteUser());
        } catch (RuntimeException e) {
            if (!NamespaceException.isRetryable(e)) {
                throw e;
            }
            response.sendError(HttpServletResponse.SC_SERVICE_UNAVAILABLE, "cannot read the users; try again later");
            return;
        }
        if (user == null || !user.login()) {
            response.sendError(HttpServletResponse.SC_FORBIDDEN, "NoKV has no user of this name who may log in");
            return;
        }
        TransactionCookie cookie = new TransactionCookie(request.getHeader("Cookie"));
        requests.serve(Principals.of(user), target.replaceFirst("^/", ""), cookie, request.getInputStream(),
                (status, type, body) -> {
                    response.setStatus(status);
                    String setCookie = cookie.responseHeader();
                    if (setCookie != null) {
                        response.addHeader("Set-Cookie", setCookie);
                    }
                    response.setContentType(type);
                    response.setContentLength(body.length);
                    response.getOutputStream().write(body);
                });
    }

    private @Nullable User find(@Nullable String name) {
        if (name == null) {
            return null;
        }
        User user = users.find(name);
        return user == null && users.look() ? users.find(name) : user;
    }

    @Override
    public void setServerRpcMetadata(RpcMetadataResponse metadata) {
        // Responses do not name the server, as on the JDBC port.
    }
}
