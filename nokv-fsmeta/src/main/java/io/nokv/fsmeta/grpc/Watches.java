package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.Namespace;

/**
 * What every watch of a user needs.
 *
 * @param recorder counts watches, however they were opened
 * @param maxWatches open at a time on the whole server
 * @param admission of the user
 */
record Watches(Namespace namespace, RpcMetrics metrics, RpcMetrics.Recorder recorder, Failures failures,
        StreamRegistry streams, CallThreads threads, int maxWatches, Admission admission) {}
