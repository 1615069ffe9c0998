/** Stock clients of PostgreSQL, which do their ordinary work against a server with default settings. */
package io.nokv.server.clients;
