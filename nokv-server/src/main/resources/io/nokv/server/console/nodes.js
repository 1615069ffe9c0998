// The nodes of a cluster: who leads, how far each is, its disk; and its regions.

import { el, follow, meter, table } from './page.js';
import { bytes, count, shown, time } from './text.js';

const AGAIN_MILLIS = 5000;
const MOST_MOUNTS = 8;
const MAX_REGIONS = 200;

function fact(name, ...value) {
  return el('div', {}, el('dt', {}, name), el('dd', {}, ...value));
}

/** A link to the console of another node, which has the same scheme. */
function consoleOf(node) {
  const address = `${location.protocol}//${node.http}/console/`;
  return URL.canParse(address) ? el('a', { href: address }, shown(node.http)) : shown(node.http);
}

function card(node, self) {
  const bad = node.http === null || !['leads', 'follows'].includes(node.state);
  const used = node.disk_size === null ? 0 : node.disk_size - node.disk_free;
  return el('li', { class: `card node ${bad ? 'bad' : 'good'}` },
    el('h2', {}, el('i', { class: 'dot', 'aria-hidden': 'true' }), `Node ${node.id} `, el('span', {}, shown(node.state)), node.drained ? ', drained' : null),
    node.note ? el('p', { class: 'tight' }, shown(node.note)) : null,
    el('dl', {}, ['leader', 'follower'].includes(node.role) ? null : fact('Role', node.role), fact('Address', shown(node.address)),
      node.http === null ? null : fact('Console', node.id === self ? `${shown(node.http)} (this node)` : consoleOf(node)),
      node.behind === null ? null : fact('Lag', count(node.behind, 'entry', 'entries')),
      node.silent_millis === null ? null : fact('Heartbeat', node.silent_millis < 2000 ? 'just now' : `${time(node.silent_millis / 1000)} ago`),
      node.term === null ? null : fact('Term', count(node.term)),
      node.store.zone ? fact('Zone', shown(node.store.zone)) : null,
      fact('Replicas', `${count(node.store.regions)} (${bytes(node.store.bytes)}), leader of ${count(node.store.leaders)}`
        + (node.store.incoming ? `, receiving ${count(node.store.incoming)}` : '')),
      node.disk_size === null ? null : fact('Disk', `${bytes(node.disk_free)} free of ${bytes(node.disk_size)}`, meter([['others', used]], node.disk_size))));
}

function regionTable(regions) {
  const mounts = (names) => names.slice(0, MOST_MOUNTS).map(shown).join(', ')
    + (names.length > MOST_MOUNTS ? ` and ${count(names.length - MOST_MOUNTS)} more` : '');
  const ill = (region) => (region.health === null || region.health === 'HEALTHY' ? Math.sign(region.incoming.length) : 2);
  const rate = (value) => (value === null ? '' : count(value));
  // A long list shows the regions that need attention: the unhealthy ones, those that move, then the busiest.
  const listed = regions.length <= MAX_REGIONS ? regions
    : regions.toSorted((a, b) => ill(b) - ill(a) || b.commits_per_second - a.commits_per_second
      || b.reads_per_second - a.reads_per_second).slice(0, MAX_REGIONS);
  return [el('h2', {}, listed === regions ? 'Regions' : `Regions: ${count(MAX_REGIONS)} of ${count(regions.length)}, unhealthy and busy ones first`),
    table(['Region', 'Mounts', 'Leader', 'Replicas', 'Term', 'Starts at', 'Health', 'Size', 'Commits/s', 'Reads/s', 'Busiest directory'], listed.map((region) => [
      String(region.id), mounts(region.mounts), region.leader === null ? 'none' : `Node ${region.leader}`,
      region.nodes.map((node) => (region.incoming.includes(node) ? `${node} (being copied)` : node)).join(', '),
      count(region.term ?? 0), shown(region.start ?? ''), (region.health ?? '').toLowerCase().replace('_', '-'),
      region.bytes === null ? '' : bytes(region.bytes), rate(region.commits_per_second), rate(region.reads_per_second), shown(region.hot_directory ?? '')]))];
}

export async function nodes(page, _, signal) {
  const failure = el('p', { class: 'tight', role: 'alert' });
  const summary = el('p', { role: 'status' });
  const list = el('ul', { class: 'nodes' });
  const regions = el('section', { class: 'card regions', hidden: true });
  const draw = (answer) => {
    if (answer === null) {
      summary.textContent = 'This is a standalone server. A three-node cluster survives the failure of one machine; run nokv cluster begin to make this server its first node.';
      return;
    }
    if (summary.textContent !== answer.summary) {
      summary.textContent = answer.summary;
    }
    if (!list.contains(document.activeElement)) {
      list.replaceChildren(...answer.nodes.map((node) => card(node, answer.self)));
    }
    regions.hidden = !answer.regions;
    regions.replaceChildren(...(answer.regions ? regionTable(answer.regions) : []));
  };
  await follow('nodes', AGAIN_MILLIS, signal, draw, (error) => {
    failure.textContent = error ? error.message : '';
  });
  page.append(el('h1', {}, 'Nodes'), failure, summary, list, regions);
}
