// Loads the status again every few seconds. If the server does not answer, the page says so: old
// figures must not look like good news.
'use strict';

const PAUSE_MS = 3000;
const TIMEOUT_MS = 8000;
let lastAnswer = new Date();

function showSilence() {
  if (document.body.classList.contains('stale')) return;
  document.body.classList.add('stale');
  const notice = document.createElement('li');
  notice.className = 'bad';
  notice.textContent = `This server does not answer. What you see is from ${lastAnswer.toLocaleTimeString()}.`;
  document.querySelector('.notices').replaceChildren(notice);
}

async function refresh() {
  try {
    const answer = await fetch('status', {signal: AbortSignal.timeout(TIMEOUT_MS)});
    if (!answer.ok) throw new Error(answer.statusText);
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    // Somebody who has selected text wants to copy it.
    if (!getSelection().isCollapsed) return;
    document.querySelector('main').replaceWith(page.querySelector('main'));
    document.title = page.title;
    document.body.classList.remove('stale');
    lastAnswer = new Date();
  } catch {
    showSilence();
  }
}

async function watch() {
  if (!document.hidden) await refresh();
  setTimeout(watch, PAUSE_MS);
}

setTimeout(watch, PAUSE_MS);
