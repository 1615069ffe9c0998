/** What a node does for a region while it leads it: {@link io.nokv.kv.leader.Leadership} opens and closes a {@link io.nokv.kv.leader.LedRegion}. */
package io.nokv.kv.leader;
