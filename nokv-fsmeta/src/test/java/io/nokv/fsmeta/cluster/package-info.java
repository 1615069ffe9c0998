/** Fixtures for the modules that have a server on their class path: a cluster of processes whose regions change at random. */
package io.nokv.fsmeta.cluster;
