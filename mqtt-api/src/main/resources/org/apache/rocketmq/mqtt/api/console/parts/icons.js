// SPDX-License-Identifier: Apache-2.0
import { html } from '../lit/lit-html.js';

/** Outlines in a square of 24. */
const PATHS = {
  overview: 'M3 12h4l3-8 4 16 3-8h4',
  connect: 'M9 3v5M15 3v5M6 8h12v4a6 6 0 0 1-12 0zM12 18v3',
  cluster: 'M4 4h16v6H4zM4 14h16v6H4zM8 7h.01M8 17h.01',
  tenants: 'M4 21V5h9v16M13 10h7v11M2 21h20M8 9h1M8 13h1M8 17h1',
  trouble: 'M12 4 2.5 20h19zM12 10v4M12 17h.01',
  clients: 'M7 7h10v10H7zM10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4',
  subscriptions: 'M5 19h.01M5 12a7 7 0 0 1 7 7M5 5a14 14 0 0 1 14 14',
  retained: 'M6 3h12v18l-6-5-6 5z',
  groups: 'M3 12h7M10 12l7-7h4M10 12h11M10 12l7 7h4',
  queues: 'M3 7h18v10H3M9 7v10M13 7v10M17 7v10',
  topics: 'M4 4h7v4H4zM7 8v10h6M7 12h6M13 10h7v4h-7zM13 16h7v4h-7z',
  pending: 'M6 3h12M6 21h12M7 3v4l10 10v4M17 3v4L7 17v4',
  bridges: 'M17 4l4 4-4 4M21 8H3M7 12l-4 4 4 4M3 16h18',
  forwards: 'M14 5l7 7-7 7M21 12H10a7 7 0 0 0-7 7',
  publish: 'M21 3 3 10l7 4 4 7zM10 14 21 3',
  traces: 'M4 6h.01M4 12h.01M4 18h.01M9 6h11M9 12h8M9 18h11',
  rules: 'M12 3 4 6v6c0 4 3 7 8 9 5-2 8-5 8-9V6zM9 12l2 2 4-4',
  users: 'M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM4 21c0-4 4-6 8-6s8 2 8 6',
  quotas: 'M4 18a9 9 0 1 1 16 0zM12 14l4-5',
  bans: 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM6 6l12 12',
  operators: 'M3 5h18v14H3zM9 8a2 2 0 1 0 0 4 2 2 0 0 0 0-4zM6 16c1-2 5-2 6 0M15 10h3M15 14h3',
  tokens: 'M7 10a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM10 11l9-7M16 7l3 3',
  setup: 'M4 7h16M4 17h16M9 4v6M15 14v6',
  audit: 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM12 7v5l3 2',
};

/** @param {string} name Of a view. */
export const icon = (name) => html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d=${PATHS[name]} /></svg>`;
