/** What the ports of both protocols share of Netty: the threads of their event loops. */
package io.nokv.sql.net;
