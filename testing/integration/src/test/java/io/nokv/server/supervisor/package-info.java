/** Tests of the life cycle of servers. */
package io.nokv.server.supervisor;
