/** The store of a cluster, with real threads and a network in memory. The simulator has the tests of single steps and races. */
package io.nokv.kv.cluster;
