package io.nokv.fsmeta.route;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;

/** The present of the store that is read first, which needs no other leader. A read of a second store is refused with CONFLICT. */
final class OneStoreView extends RoutedView<NamespaceView> {
    private LocalNamespace store;

    OneStoreView(Routes routes) {
        super(routes, 0, LocalNamespace::view);
    }

    private static NamespaceException severalStores() {
        return new NamespaceException(Reason.CONFLICT, "the read concerns several regions");
    }

    @Override
    NamespaceView of(LocalNamespace namespace) {
        if (store != null && store != namespace) {
            throw severalStores();
        }
        store = namespace;
        return super.of(namespace);
    }

    @Override
    NamespaceView openPresent(LocalNamespace namespace) {
        return openAboveHeard(namespace);
    }

    @Override
    void coverAll() {
        throw severalStores();
    }
}
