/**
 * The services with which operators and other nodes inspect and change a cluster.
 *
 * <p>{@link io.nokv.server.cluster.admin.ClusterService} handles joins and the commands of {@code nokv cluster}. It forwards each change to the node that
 * runs {@code io.nokv.control.coordinator}. {@link io.nokv.server.cluster.admin.RootEventsService} streams the cluster's events. The other classes present
 * members and regions as listings, SQL tables, console pages and metrics.
 */
package io.nokv.server.cluster.admin;
