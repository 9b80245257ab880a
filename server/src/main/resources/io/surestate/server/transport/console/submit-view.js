import { onSend } from './actions.js';
import { post } from './api.js';
import { choice, errorBox, h, href, labelled, note, spacer, toolbar } from './dom.js';

const FIELDS = [
  { id: 'name', label: 'Name', required: true, placeholder: 'train' },
  { id: 'tenant', label: 'Tenant', placeholder: 'default' },
  { id: 'command', label: 'Command', required: true, pattern: '.*\\S.*', placeholder: 'python train.py --epochs 3', wide: true },
  { id: 'image', label: 'Image', placeholder: 'None: run on the host', wide: true },
  { id: 'count', label: 'Tasks', type: 'number', min: 1, max: 10_000, placeholder: '1' },
  { id: 'timeLimit', label: 'Time limit', placeholder: 'Such as 2h' },
  { id: 'gpu', label: 'GPUs per task', type: 'number', min: 0, max: 1_000, placeholder: '0' },
  { id: 'cpu', label: 'CPU cores per task', placeholder: 'Such as 4 or 500m' },
  { id: 'memory', label: 'Memory per task', placeholder: 'Such as 16Gi' },
];
const EXAMPLE = 'name: hello\ncommand: [echo, hello]\nresources: {cpu: 1, memory: 1Gi}';

/** @param {import('./main.js').Context} context */
export function submitView({ tenant, signal }) {
  const errors = errorBox();
  const inputs = h('fieldset', { className: 'form' }, FIELDS.filter(({ id }) => id !== 'tenant' || !tenant).map(
    ({ label, wide, ...input }) =>
      h('label', { className: wide ? 'field wide' : 'field' }, label, h('input', { ...input, autocomplete: 'off' }))));
  const text = h('textarea', { id: 'file', rows: 16, required: true, spellcheck: false, placeholder: EXAMPLE });
  const file = h('fieldset', {}, h('label', { className: 'field' }, 'Job file, in YAML or JSON', text));
  const source = choice('from', { form: 'Form', file: 'Job file' }, showSource);
  const form = h('form', { className: 'panel stack narrow' }, inputs, file, errors, h('div', { className: 'toolbar' },
    note('The job runs under your identity.'), spacer(), h('button', { id: 'submit', className: 'primary' }, 'Submit')));

  function showSource() {
    inputs.hidden = inputs.disabled = source.value !== 'form';
    file.hidden = file.disabled = !inputs.hidden;
    form.dispatchEvent(new Event('input'));
  }

  function fromForm() {
    const values = Object.fromEntries([...inputs.elements].map(({ id, value }) => [id, value.trim() || undefined]));
    const { command, count, gpu, cpu, memory, ...rest } = values;
    const resources = { gpu: Number(gpu) || undefined, cpu, memory };
    return { ...rest, command: ['sh', '-c', command], count: count && Number(count), resources };
  }

  onSend(form, errors, async (key) => {
    const job = await post('jobs', {}, source.value === 'file' ? text.value : fromForm(), key, signal).catch((error) => {
      if (error.line && source.value === 'file') error.message = `Line ${error.line}: ${error.message}`;
      throw error;
    });
    location.assign(href('job', { job: job.uid, tenant: job.tenant }));
  });
  showSource();
  return [toolbar('Submit a job', labelled('From', source)), form];
}
