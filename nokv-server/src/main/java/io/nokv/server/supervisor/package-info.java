/** The network ports of a server. */
package io.nokv.server.supervisor;
