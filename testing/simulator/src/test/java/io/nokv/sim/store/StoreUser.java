package io.nokv.sim.store;

import io.nokv.base.port.Net;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.Family;
import io.nokv.raft.store.Applier;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;
import java.util.function.Function;

/** What works on the region store of a machine, for one life of its process.  */
public interface StoreUser {
    /** Returns the directory of the engine. */
    default String directory() {
        return "db";
    }

    /** Returns false if the process exits before it opens its engine. */
    default boolean mayStart() {
        return true;
    }

    /** The options of the engine, made from {@code usual}. */
    EngineOptions options(EngineOptions usual);

    Applier applier();

    /** What hears of the regions, beside the rules of the cluster. */
    default ApplyObserver observer(Engine engine) {
        return ApplyObserver.NONE;
    }

    default void started(RaftStore store) {}

    /** Runs the process on its open engine. By default it starts the region store at once. */
    default void run(Engine engine, Function<ApplyObserver, RaftStore> startStore) {
        started(startStore.apply(observer(engine)));
    }

    /** Returns the network of the region store. */
    default Net net(Net usual) {
        return usual;
    }

    /** Returns the cluster of the region store. Each cluster has its own Raft history. */
    default String clusterId() {
        return "";
    }

    /** Registers; see {@link RegisterApplier}. */
    static StoreUser registers() {
        return new StoreUser() {
            @Override
            public EngineOptions options(EngineOptions usual) {
                return usual.withTail(Family.DEFAULT, 1).withTail(Family.WRITE, 8);
            }

            @Override
            public Applier applier() {
                return new RegisterApplier();
            }
        };
    }
}
