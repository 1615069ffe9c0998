/**
 * Threads for code that runs in the server on Java 25 and in clients on Java 17. {@link io.nokv.base.thread.ContextVariable} and
 * {@link io.nokv.base.thread.VirtualThreads} use scoped values and virtual threads where the runtime has them. {@link io.nokv.base.thread.RenewalLoop} renews the
 * leases of all Java clients.
 */
package io.nokv.base.thread;
