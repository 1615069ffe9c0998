/** The route table of a cluster, as the coordinator and each node keep it in memory, and its form in the root log. */
package io.nokv.control.regions;
