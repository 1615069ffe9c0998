package io.nokv.examples.avatica;

import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.sql.avatica.RequestContext;
import java.io.IOException;
import javax.servlet.ServletException;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import org.apache.calcite.avatica.remote.Service.RpcMetadataResponse;
import org.apache.calcite.avatica.server.AvaticaHandler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.handler.HandlerWrapper;

/**
 * A handler that runs each request as the NoKV user whom the Avatica server has authenticated. Avatica's own impersonation callback cannot do this,
 * because the server does not call it with Basic authentication.
 */
final class NokvUserHandler extends HandlerWrapper implements AvaticaHandler {
    private final AvaticaHandler avatica;
    private final Users users;

    NokvUserHandler(AvaticaHandler avatica, Users users) {
        this.avatica = avatica;
        this.users = users;
        setHandler(avatica);
    }

    @Override
    public void handle(String target, Request base, HttpServletRequest request, HttpServletResponse response)
            throws IOException, ServletException {
        String name = request.getRemoteUser();
        User user = name == null ? null : users.find(name);
        if (user == null || !user.login()) {
            base.setHandled(true);
            response.sendError(HttpServletResponse.SC_FORBIDDEN, "NoKV has no user of this name who may log in");
            return;
        }
        Exception failure = new RequestContext(Principals.of(user), "", 0, 0).run(() -> {
            try {
                avatica.handle(target, base, request, response);
                return null;
            } catch (IOException | ServletException e) {
                return e;
            }
        });
        if (failure != null) {
            throw new ServletException(failure);
        }
    }

    @Override
    public void setServerRpcMetadata(RpcMetadataResponse metadata) {
        avatica.setServerRpcMetadata(metadata);
    }
}
