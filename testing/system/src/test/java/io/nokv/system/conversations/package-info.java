/** A differential test of PostgreSQL's wire protocol: the same random messages go to NoKV and to a real PostgreSQL server. */
package io.nokv.system.conversations;
