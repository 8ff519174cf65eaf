// SPDX-License-Identifier: Apache-2.0
/** The configuration of a gateway: listeners, certificates and settings. */
import { html, nothing } from '../lit/lit-html.js';
import { call } from '../core/api.js';
import { offers } from '../core/contract.js';
import { duration, gatewayName, moment, visible } from '../core/format.js';
import { prose } from '../core/prose.js';
import { link } from '../core/route.js';
import { t, word } from '../core/texts.js';
import { note, table } from '../parts/table.js';

const SOON_SECONDS = 14 * 86400;

/** @type {import('../core/page.js').View} */
export const setup = {
  title: () => t('nav.setup'),

  async load({ gateway }, signal) {
    const [gateways, listeners, settings] = await Promise.all([
      call('gateways', {}, { signal }),
      call('listeners', { gateway }, { signal }),
      offers('settings') ? call('settings', { gateway }, { signal }) : undefined,
    ]);
    return { names: gateways.items.filter(({ state }) => state !== 'unreached').map(({ name }) => name), ...listeners, settings };
  },

  render: ({ names, gateway, authentication, listeners, certificates, settings }, params) => html`
    <nav class="tabs" aria-label=${t('overview.gateways')}>
      ${names.map((name) => html`<a href=${link('setup', { gateway: name })} aria-current=${name === gateway ? 'page' : nothing}>${gatewayName(name)}</a>`)}
    </nav>
    ${table({
      caption: t('listeners'),
      empty: '',
      items: listeners,
      columns: [
        { label: t('tokens.name'), cell: ({ name }) => name },
        { label: t('address'), cell: ({ url }) => html`<code class="id">${url}</code>` },
        { label: t('listeners.authentication'), cell: () => authentication.join(', ') },
        { label: t('listeners.certificates'), kind: 'wide', cell: ({ clientCertificates }) => word('clientCertificates', clientCertificates) },
        { label: 'PROXY', kind: 'wide', cell: ({ hasProxyProtocol }) => t(hasProxyProtocol ? 'yes' : 'no') },
      ],
    })}
    ${table({
      caption: t('certificates'),
      empty: t('certificates.none'),
      items: certificates,
      columns: [
        { label: t('certificates.subject'), cell: ({ subject, problem }) => visible(subject ?? problem) },
        { label: t('tokens.until'), cell: expiry },
        { label: t('certificates.file'), kind: 'wide', cell: ({ use, file }) => html`${use}<br /><small>${visible(file)}</small>` },
      ],
    })}
    ${note(t('settings.change'))} ${settings ? settingTable(settings.items, params) : nothing}
  `,
};

function expiry({ expiresAt }) {
  if (!expiresAt) return nothing;
  const left = (Date.parse(expiresAt) - Date.now()) / 1000;
  const [severity, text] = left < 0 ? ['error', t('certificates.expired')] : [left < SOON_SECONDS ? 'warning' : 'ok', t('certificates.left', { time: duration(left) })];
  return html`<span class="state ${severity}">${text}</span><br /><small>${moment(expiresAt)}</small>`;
}

/** A line ends only between the items of a list, unless an item is too long for a column. */
const valueOf = (value) => value.split(/(?<=[,;])/).map((item) => html`<code class=${item.length < 32 ? 'item' : ''}>${visible(item)}</code>`);

function settingTable(items, params) {
  const showsAll = params.all === 'true';
  return html`
    ${table({
      caption: t(showsAll ? 'settings.all' : 'settings.set'),
      empty: t('settings.none'),
      items: items.filter(({ source }) => showsAll || source !== 'default'),
      columns: [
        { label: t('settings.key'), cell: ({ key }) => html`<code>${key}</code>` },
        { label: t('settings.value'), cell: ({ value, note: why }) => html`${valueOf(value)}${why ? html`<br /><small lang="en">${visible(why)}</small>` : nothing}` },
        { label: t('settings.source'), kind: 'wide', cell: ({ source }) => word('source', source) },
        { label: t('check.meaning'), kind: 'wide', cell: ({ description }) => html`<small lang="en">${description.split('`').map((part, i) => (i % 2 ? html`<code>${part}</code>` : prose(part)))}</small>` },
      ],
    })}
    <p class="actions"><a class="button" href=${link('setup', { ...params, all: !showsAll })}>${t(showsAll ? 'settings.set' : 'settings.all')}</a></p>
  `;
}
