// SPDX-License-Identifier: Apache-2.0
/** The settings and the state of a bridge, and the form that adds or changes one. */
import { html, nothing } from '../lit/lit-html.js';
import { ago, number, visible } from '../core/format.js';
import { t } from '../core/texts.js';
import { saveForward } from './forwards.js';

const SECRETS = ['password', 'trustedCertificates', 'certificate', 'key'];

/** The filters of a forward; those of a bridge with their direction. @param {any} forward */
export function filterLines({ filters, bridge }) {
  const line = (direction) => (filter) => html`<div>${bridge ? `${t(direction)}: ` : nothing}${visible(filter)}</div>`;
  return [...filters.map(line('bridge.out')), ...(bridge?.inbound ?? []).map(line('bridge.in'))];
}

/** @param {any} forward @returns {any[][]} Names and values. */
export function bridgeFacts({ bridge }) {
  const yesOrNo = (value) => (value ? t('yes') : t('no'));
  return [
    [t('state'), bridge.state ? html`${t(`bridge.state.${bridge.state}`)} (${ago(bridge.since)})` : '–'],
    [t('bridge.lastFailure'), bridge.lastFailure ? html`${visible(bridge.lastFailure)} (${ago(bridge.lastFailureAt)})` : '–'],
    [t('bridge.limits'), bridge.limits?.length ? bridge.limits.map((limit) => html`<div>${visible(limit)}</div>`) : '–'],
    [t('bridge.received'), number(bridge.received)],
    [t('bridge.localPrefix'), visible(bridge.localPrefix || '–')],
    [t('bridge.remotePrefix'), visible(bridge.remotePrefix || '–')],
    [t('bridge.qos'), bridge.qos],
    [t('bridge.retain'), yesOrNo(bridge.retain)],
    [t('bridge.queueQos0'), yesOrNo(bridge.queueQos0)],
    [t('bridge.relay'), yesOrNo(bridge.relay)],
    [t('bridge.clientId'), visible(bridge.clientId)],
    [t('bridge.password'), yesOrNo(bridge.hasPassword)],
    [t('bridge.trustedCertificates'), yesOrNo(bridge.hasTrustedCertificates)],
    [t('bridge.certificate'), yesOrNo(bridge.hasCertificate)],
  ];
}

/** @param {any} [former] Without it, the form adds a bridge. @param {string[]} [taken] Names that it must not replace. */
export function bridgeForm(former, taken = []) {
  const bridge = former?.bridge ?? {};
  const checkName = ({ target }) => target.setCustomValidity(taken.includes(target.value) ? t('forward.taken') : '');
  const lines = (name, label, filters = []) => html`<label>${t(label)} <textarea name=${name} rows="2" spellcheck="false" .value=${filters.join('\n')}></textarea></label>`;
  const text = (name) => html`<label>${t(`bridge.${name}`)} <input name=${name} .value=${bridge[name] ?? ''} autocomplete="off" /></label>`;
  const hint = (isSet) => (isSet ? t('forward.unchanged') : '');
  const pem = (name, isSet) => html`<label>${t(`bridge.${name}`)} <textarea name=${name} rows="2" spellcheck="false" autocomplete="off" placeholder=${hint(isSet) || 'PEM'}></textarea></label>`;
  const removal = (name, isSet) => (isSet ? html`<label class="check"><input type="checkbox" name="no-${name}" /> ${t('forward.without')}</label>` : nothing);
  return html`<details class="editor bridge">
    <summary>${former ? t('bridge.change') : t('bridge.add')}</summary>
    <form class="publish" @submit=${(event) => save(event, former)}>
      ${former ? nothing : html`<label>${t('tokens.name')} <input name="name" required maxlength="64" autocomplete="off" @input=${checkName} /></label>`}
      <label>URL <input name="url" required pattern="mqtts?://.+" .value=${former?.url ?? ''} placeholder="mqtts://example.com:8883" autocomplete="off" /></label>
      ${lines('filters', 'bridge.outbound.lines', former?.filters)} ${lines('inbound', 'bridge.inbound.lines', bridge.inbound)}
      <div class="filters">${text('localPrefix')} ${text('remotePrefix')}</div>
      <div class="filters">
        <label>${t('bridge.qos')} <input name="qos" type="number" min="0" max="1" required .value=${String(bridge.qos ?? 1)} /></label>
        <label class="check"><input type="checkbox" name="retain" .checked=${bridge.retain ?? true} /> ${t('bridge.retain')}</label>
      </div>
      <div class="filters">
        <label class="check"><input type="checkbox" name="queueQos0" .checked=${bridge.queueQos0 ?? false} /> ${t('bridge.queueQos0')}</label>
        <label class="check"><input type="checkbox" name="relay" .checked=${bridge.relay ?? true} /> ${t('bridge.relay')}</label>
      </div>
      <div class="filters">${text('clientId')} ${text('username')}</div>
      <div class="filters">
        <label>${t('bridge.password')} <input name="password" type="password" autocomplete="new-password" placeholder=${hint(bridge.hasPassword)} /></label>
        ${removal('password', bridge.hasPassword)}
      </div>
      ${pem('trustedCertificates', bridge.hasTrustedCertificates)} ${removal('trustedCertificates', bridge.hasTrustedCertificates)}
      ${pem('certificate', bridge.hasCertificate)} ${pem('key', bridge.hasCertificate)} ${removal('certificate', bridge.hasCertificate)}
      ${former ? html`<p class="muted">${t('bridge.secrets.help')}</p>` : nothing}
      <p class="actions"><button class="primary">${t('forward.save')}</button></p>
    </form>
  </details>`;
}

function save(event, former) {
  event.preventDefault();
  const form = event.target;
  const fields = /** @type {Record<string, string>} */ (Object.fromEntries(new FormData(form)));
  const name = former?.name ?? fields.name;
  const lines = (key) => fields[key].split(/\r?\n/).filter(Boolean);
  const secret = (key) => (fields[`no-${key === 'key' ? 'certificate' : key}`] ? '' : fields[key] || undefined);
  const bridge = {
    inbound: lines('inbound'),
    localPrefix: fields.localPrefix,
    remotePrefix: fields.remotePrefix,
    qos: Number(fields.qos),
    retain: Boolean(fields.retain),
    queueQos0: Boolean(fields.queueQos0),
    relay: Boolean(fields.relay),
    clientId: fields.clientId || undefined,
    username: fields.username,
    ...Object.fromEntries(SECRETS.map((key) => [key, secret(key)])),
  };
  return saveForward(
    name,
    { url: fields.url, filters: lines('filters'), bridge },
    () => {
      for (const key of former ? SECRETS : ['name', 'url', 'filters', 'inbound', 'clientId', ...SECRETS]) form.elements[key].value = '';
      form.closest('details').open = false;
      return { text: t('bridge.saved', { name }) };
    },
  );
}
