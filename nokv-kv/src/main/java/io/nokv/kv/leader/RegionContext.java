package io.nokv.kv.leader;

import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.kv.KvOptions;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.store.LatchTable;
import io.nokv.lsm.Engine;
import java.util.function.Consumer;

/**
 * What the regions that one node leads have in common.
 *
 * @param engine of the node; it has the options of {@link io.nokv.kv.LocalKv#optionsOf} with {@code filter}
 * @param logged hears the version of each commit that enters a change log; must not wait
 * @param resolving held while all segments of a region are resolved, so that a node works on one region at a time
 */
public record RegionContext(Engine engine, VersionFilter filter, KvOptions options, Ports ports,
        TimestampClient timestamps, LatchTable latches, RegionActivity activity, Consumer<Timestamp> logged,
        Decisions decisions, FairMutex resolving) {}
