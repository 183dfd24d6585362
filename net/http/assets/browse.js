// The browser of the tree. It only reads, through WebHDFS. Names are hostile text: they get into
// the page as text nodes, and into addresses encoded.
'use strict';

const MOST_FOUND = 1000;
const MOST_SEARCHED = 200000;
const MOST_LISTED = 20000;
// So many directories of a listing are measured without a click.
const MOST_MEASURED = 300;
const MOST_TILES = 40;
const PREVIEW_BYTES = 32768;

const element = id => document.getElementById(id);
const count = number => number.toLocaleString('en');
const countOf = (number, one, many) => `${count(number)} ${number == 1 ? one : many}`;
const join = (directory, name) => name ? directory.replace(/\/$/, '') + '/' + name : directory;
const encodePath = path => path.split('/').map(encodeURIComponent).join('/');
// Characters that are invisible, or that turn the text around, could make a name look like another.
const reveal = text => text.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}\u200b\ufeff]/gu,
    c => `\\u{${c.codePointAt(0).toString(16)}}`);

// What the table shows: a directory, or the results of a search. A new view ends the calls of the
// one before.
let view = null;
let order = {key: 'name', sign: 1};

function formatBytes(bytes) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];
  let unit = 0;
  for (; bytes >= 1024 && unit + 1 < units.length; unit++) bytes /= 1024;
  return `${count(bytes < 100 ? Number(bytes.toPrecision(3)) : Math.round(bytes))} ${units[unit]}`;
}

function formatMode(status) {
  const bits = parseInt(status.permission, 8);
  const letters = [...'rwxrwxrwx'].map((letter, i) => bits & 0o400 >> i ? letter : '-');
  if (bits & 0o1000) letters[8] = bits & 1 ? 't' : 'T';
  return (status.type == 'DIRECTORY' ? 'd' : '-') + letters.join('') + (status.aclBit ? '+' : '');
}

// Swedish dates are those of ISO 8601.
const formatTime = time => new Date(time).toLocaleString('sv', {dateStyle: 'short', timeStyle: 'short'});

function makeAddress(of, path, op, more) {
  const query = new URLSearchParams({op, ...of.caller, ...more});
  return `webhdfs/v1${encodePath(path)}?${query}`;
}

async function call(of, path, op, more) {
  const answer = await fetch(makeAddress(of, path, op, more), {signal: of.calls.signal});
  const body = await answer.json();
  if (answer.ok) return body;
  const {message, exception} = body.RemoteException;
  throw Object.assign(new Error(message), {exception});
}

// Returns one page of a directory. `shown` is what stands before the names.
async function list(of, directory, shown, after) {
  const {DirectoryListing: page} = await call(of, directory, 'LISTSTATUS_BATCH', after ? {startAfter: after} : {});
  const statuses = page.partialListing.FileStatuses.FileStatus;
  const entries = statuses.map(status => ({
    name: status.pathSuffix ? shown + status.pathSuffix : directory.split('/').pop(),
    last: status.pathSuffix,
    path: join(directory, status.pathSuffix),
    directory: status.type == 'DIRECTORY',
    snapshottable: status.snapshotEnabled,
    size: status.type == 'DIRECTORY' ? -1 : status.length,
    owner: status.owner,
    group: status.group,
    mode: formatMode(status),
    time: status.modificationTime,
  }));
  return {entries, remaining: page.remainingEntries, after: statuses.at(-1)?.pathSuffix};
}

function make(tag, text, properties) {
  return Object.assign(document.createElement(tag), {textContent: reveal(text)}, properties);
}

function drawSize(entry) {
  if (!entry.directory) {
    return make('a', formatBytes(entry.size), {href: '#' + encodePath(entry.path), title: `${count(entry.size)} bytes: blocks and preview`});
  }
  if (entry.size >= 0) return make('span', formatBytes(entry.size), {title: `${count(entry.size)} bytes`});
  if (entry.refusal) return make('span', 'unknown', {title: entry.refusal});
  return make('button', 'measure', {onclick: () => measure(view, entry)});
}

async function measure(of, entry) {
  try {
    entry.size = (await call(of, entry.path, 'GETCONTENTSUMMARY')).ContentSummary.length;
  } catch (error) {
    if (!of.calls.signal.aborted) entry.refusal = error.message;
  }
  entry.row?.cells[1].replaceChildren(drawSize(entry));
  if (of == view) drawTreemap();
}

const sumSizes = entries => entries.reduce((sum, entry) => sum + entry.size, 0);

// Cuts the longer side of a box so that both parts get about half of the bytes. `entries` are
// sorted, the largest first.
function placeTiles(entries, box) {
  if (entries.length == 1) return [{entry: entries[0], ...box}];
  const total = sumSizes(entries);
  let cut = 1;
  while (cut + 1 < entries.length && sumSizes(entries.slice(0, cut + 1)) <= total / 2) cut++;
  const [start, length] = box.width > box.height ? ['left', 'width'] : ['top', 'height'];
  const first = box[length] * sumSizes(entries.slice(0, cut)) / total;
  return [...placeTiles(entries.slice(0, cut), {...box, [length]: first}),
    ...placeTiles(entries.slice(cut), {...box, [start]: box[start] + first, [length]: box[length] - first})];
}

function drawTile({entry, ...box}) {
  const size = formatBytes(entry.size);
  const tile = make(entry.path ? 'a' : 'span', '', {title: `${reveal(entry.name)}: ${size}`});
  if (entry.path) tile.href = '#' + encodePath(entry.path);
  tile.classList.toggle('folder', Boolean(entry.directory));
  for (const [side, pixels] of Object.entries(box)) tile.style[side] = pixels + 'px';
  if (box.width > 60 && box.height > 44) tile.append(make('strong', entry.name + (entry.directory ? '/' : '')), size);
  return tile;
}

function drawTreemap() {
  const map = element('treemap');
  const tiles = view.entries.filter(entry => entry.size > 0).sort((a, b) => b.size - a.size).slice(0, MOST_TILES);
  map.hidden = view.search || !tiles.length;
  if (map.hidden) return;
  // It also has the entries that are not loaded or not measured, so that the areas are true.
  const rest = Math.max(view.total ?? 0, sumSizes(view.entries.filter(entry => entry.size > 0))) - sumSizes(tiles);
  if (rest > 0) tiles.push({name: 'others', size: rest});
  tiles.sort((a, b) => b.size - a.size);
  map.replaceChildren(...placeTiles(tiles, {left: 0, top: 0, width: map.clientWidth, height: map.clientHeight}).map(drawTile));
}

const linkSnapshots = path => make('a', 'snapshots', {className: 'snapshots', href: '#' + encodePath(join(path, '.snapshot'))});

function drawRow(entry) {
  const link = entry.directory ?
      make('a', entry.name + '/', {className: 'directory', href: '#' + encodePath(entry.path)}) :
      make('a', entry.name, {className: 'file', href: makeAddress(view, entry.path, 'OPEN'), download: entry.last});
  const row = document.createElement('tr');
  for (const content of [link, drawSize(entry), reveal(entry.owner), reveal(entry.group), entry.mode, formatTime(entry.time)]) {
    row.insertCell().append(content);
  }
  if (entry.snapshottable) row.cells[0].append(' (', linkSnapshots(entry.path), ')');
  return row;
}

const matches = (entry, words) => [entry.last, entry.owner, entry.group].some(text => text.toLowerCase().includes(words));

function drawEntries() {
  const {key, sign} = order;
  const words = element('words').value.toLowerCase();
  const shown = view.entries.filter(entry => matches(entry, words));
  shown.sort((a, b) => sign * ((a[key] > b[key]) - (a[key] < b[key])));
  element('entries').tBodies[0].replaceChildren(...shown.map(entry => entry.row ??= drawRow(entry)));
  for (const button of document.querySelectorAll('th button')) {
    button.parentNode.ariaSort = button.dataset.key != key ? null : sign > 0 ? 'ascending' : 'descending';
  }
  element('listing').hidden = false;
  drawTreemap();
  if (view.search) return;
  const all = view.entries.length + view.remaining;
  element('more').hidden = !view.remaining || view.entries.length >= MOST_LISTED;
  element('progress').textContent = !all ? 'This directory is empty.' :
      `${count(shown.length)} of ${countOf(all, 'entry', 'entries')}.` +
      (view.remaining ? ` ${count(view.remaining)} are not loaded: filter and order leave them out, a search does not.` : '');
}

function drawTrail(path) {
  const parts = [make('a', element('namespace').value, {href: '#/'})];
  let above = '/';
  for (const name of path.split('/').filter(Boolean)) {
    above = join(above, name);
    parts.push(' / ', make('a', name, {href: '#' + encodePath(above)}));
  }
  element('trail').replaceChildren(...parts);
}

function complain(of, error) {
  if (of.calls.signal.aborted) return;
  const hint = error.exception == 'AccessControlException' ? ' You can enter another user above.' : '';
  element('trouble').firstChild.textContent =
      error.exception ? reveal(error.message) + hint : `This master does not answer: ${error.message}`;
  element('trouble').hidden = false;
}

function readPath() {
  let path = location.hash.slice(1);
  try {
    path = decodeURIComponent(path);
  } catch {
    // Somebody has typed a percent sign, and means it.
  }
  // A browser would take ".." in an address for a step up, and leave WebHDFS.
  const names = [];
  for (const name of path.split('/')) {
    if (name == '..') names.pop();
    else if (name && name != '.') names.push(name);
  }
  return '/' + names.join('/');
}

function beginView(search) {
  view?.calls.abort();
  const caller = {namespace: element('namespace').value};
  if (element('user').value) caller['user.name'] = element('user').value;
  view = {path: readPath(), search, caller, entries: [], remaining: 0, calls: new AbortController()};
  for (const id of ['trouble', 'file', 'listing', 'more']) element(id).hidden = true;
  element('stop').hidden = !search;
  element('summary').textContent = element('progress').textContent = '';
  element('path').value = view.path;
  drawTrail(view.path);
  return view;
}

async function loadMore(of) {
  element('more').hidden = true;
  const page = await list(of, of.path, '', of.after);
  Object.assign(of, page, {entries: of.entries.concat(page.entries)});
  drawEntries();
}

async function drawSummary(of) {
  if (of.path.endsWith('/.snapshot')) {
    element('summary').textContent = 'Snapshots are read-only.';
    return;
  }
  const {FileStatus: status} = await call(of, of.path, 'GETFILESTATUS');
  if (status.snapshotEnabled) element('trail').append(' (', linkSnapshots(of.path), ')');
  const {ContentSummary: sum} = await call(of, of.path, 'GETCONTENTSUMMARY');
  of.total = sum.length;
  if (of == view) drawTreemap();
  element('summary').textContent =
      `${formatBytes(sum.length)} in ${countOf(sum.fileCount, 'file', 'files')} and ` +
      `${countOf(sum.directoryCount, 'directory', 'directories')}.` +
      (sum.snapshotLength ? ` Only in snapshots: ${formatBytes(sum.snapshotLength)}.` : '') +
      (sum.quota >= 0 && sum.quota < 2 ** 62 ? ` Quota of names: ${count(sum.quota)}.` : '') +
      (sum.spaceQuota >= 0 ? ` Quota of space: ${formatBytes(sum.spaceQuota)}.` : '');
}

async function preview(of, offset) {
  const answer = await fetch(makeAddress(of, of.path, 'OPEN', {offset, length: PREVIEW_BYTES}), {signal: of.calls.signal});
  element('preview').textContent = answer.ok ? await answer.text() : (await answer.json()).RemoteException.message;
}

async function drawFile(of, size) {
  const {BlockLocations: {BlockLocation: blocks}} = await call(of, of.path, 'GETFILEBLOCKLOCATIONS');
  const body = element('blocks').tBodies[0];
  body.replaceChildren();
  for (const block of blocks) {
    const cells = [count(block.offset), formatBytes(block.length), block.corrupt ? 'corrupt' : block.names.join(', ')];
    body.insertRow().append(...cells.map(text => make('td', text)));
  }
  for (const [id, offset] of [['head', 0], ['tail', Math.max(0, size - PREVIEW_BYTES)]]) {
    element(id).onclick = () => preview(of, offset).catch(error => complain(of, error));
  }
  element('preview').textContent = '';
  element('file').hidden = false;
}

async function openDirectory() {
  const of = beginView(false);
  try {
    await loadMore(of);
    // The listing of a file is the file itself.
    if (of.entries[0]?.path == of.path) return await drawFile(of, of.entries[0].size);
  } catch (error) {
    return complain(of, error);
  }
  await drawSummary(of).catch(error => {
    if (of == view) element('summary').textContent = `The total size is unknown. ${reveal(error.message)}`;
  });
  for (const entry of of.entries.filter(one => one.directory).slice(0, MOST_MEASURED)) await measure(of, entry);
  if (of == view && order.key == 'size') drawEntries();
}

// Walks the tree, one call at a time and the upper levels first.
async function search() {
  const words = element('words').value.toLowerCase();
  if (!words) return openDirectory();
  const of = beginView(true);
  const waiting = [{path: of.path, shown: ''}];
  let seen = 0, closed = 0;
  const report = end => {
    drawEntries();
    element('progress').textContent = `Found ${count(of.entries.length)} among ${countOf(seen, 'entry', 'entries')}. ${end}` +
        (closed ? ` ${countOf(closed, 'directory', 'directories')} could not be read.` : '');
  };
  while (waiting.length && of.entries.length < MOST_FOUND && seen < MOST_SEARCHED) {
    const next = waiting.shift();
    try {
      const page = await list(of, next.path, next.shown, next.after);
      seen += page.entries.length;
      if (page.remaining) waiting.unshift({...next, after: page.after});
      for (const entry of page.entries) {
        if (matches(entry, words)) of.entries.push(entry);
        if (entry.directory) waiting.push({path: entry.path, shown: entry.name + '/'});
      }
    } catch (error) {
      if (!['AccessControlException', 'FileNotFoundException'].includes(error.exception)) {
        waiting.push(next);
        complain(of, error);
        break;
      }
      closed++;
    }
    report('Searching…');
  }
  if (of != view) return;
  element('stop').hidden = true;
  report(waiting.length ? 'The search has stopped before the end. Begin further down, or use jindo fs -find.' : 'That is all.');
}

element('place').onsubmit = event => {
  event.preventDefault();
  sessionStorage.user = element('user').value;
  const hash = '#' + encodePath(element('path').value);
  if (hash == location.hash) openDirectory();
  else location.hash = hash;
};
element('find').onsubmit = event => {
  event.preventDefault();
  search();
};
element('words').oninput = () => view.search ? openDirectory() : element('trouble').hidden && drawEntries();
element('stop').onclick = () => view.calls.abort();
element('more').onclick = () => {
  const of = view;
  loadMore(of).catch(error => complain(of, error));
};
element('namespace').onchange = openDirectory;
for (const button of document.querySelectorAll('th button')) {
  button.onclick = () => {
    order = {key: button.dataset.key, sign: order.key == button.dataset.key ? -order.sign : 1};
    drawEntries();
  };
}
onresize = drawTreemap;
onhashchange = () => {
  element('words').value = '';
  openDirectory();
};
element('namespaces').hidden = element('namespace').length < 2;
element('user').value = sessionStorage.user ?? '';
openDirectory();
