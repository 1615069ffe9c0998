/**
 * The calls of the C library that the server needs and Java lacks: {@link io.nokv.server.posix.ServiceNotifier} notifies the service manager,
 * and the other classes read the state of the clock and detect a terminal.
 */
package io.nokv.server.posix;
