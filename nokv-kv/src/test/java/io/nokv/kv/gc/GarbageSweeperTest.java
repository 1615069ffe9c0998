package io.nokv.kv.gc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.kv.KvOptions;
import io.nokv.kv.World;
import io.nokv.kv.percolator.Mutation;
import io.nokv.lsm.Engine;
import io.nokv.lsm.WriteBatch;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GarbageSweeperTest {
    @Test
    void theVersionsOfOneKeyFillSeveralBatchesAndItsDeletionIsRemovedLast() {
        String key = "k".repeat(4_000);
        try (World world = new World()) {
            for (int i = 0; i < 600; i++) {
                world.commit(World.put(key, "v" + i));
            }
            world.commit(new Mutation.Delete(World.key(key)));
            world.pass(2 * KvOptions.defaults().retentionMillis());
            world.kv.advanceSafePoint();
            Engine engine = world.kv.engine();
            List<Long> sizes = new ArrayList<>();
            Engine observed = (Engine) Proxy.newProxyInstance(Engine.class.getClassLoader(),
                    new Class<?>[]{Engine.class}, (_, method, arguments) -> {
                        Object result = method.invoke(engine, arguments);
                        if (method.getName().equals("submit")) {
                            sizes.add(((WriteBatch) arguments[0]).payloadBytes());
                            assertNull(world.get(key), "a crash after this batch would uncover an old version");
                        }
                        return result;
                    });
            GarbageSweeper sweeper = new GarbageSweeper(observed, SafePoint.of(engine, world.scheduler()), () -> {});
            sweeper.report(World.key(key));

            assertEquals(601, sweeper.sweep());
            assertEquals(3, sizes.size());
            assertTrue(sizes.stream().allMatch(bytes -> bytes < (1 << 20) + 5_000), sizes::toString);
        }
    }
}
