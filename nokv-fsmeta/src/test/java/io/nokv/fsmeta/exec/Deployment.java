package io.nokv.fsmeta.exec;

/** The kinds of store in which a client's transaction commits differently. */
enum Deployment {
    SINGLE_SERVER, STAGED, SEVERAL_EXECUTORS, POSTGRES;

    NamespaceUnderTest open() {
        return switch (this) {
            case SINGLE_SERVER -> TestStore.KV.namespace();
            case STAGED -> NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 1));
            case SEVERAL_EXECUTORS -> NamespaceUnderTest.spread(TestStore.KV::open, 3);
            case POSTGRES -> TestStore.POSTGRES.namespace();
        };
    }
}
