import { readFileSync } from 'node:fs';
import js from '@eslint/js';

const unchecked = readFileSync(new URL('unchecked.txt', import.meta.url), 'utf8');

export default [
  { ignores: unchecked.trim().split(/\s+/) },
  js.configs.recommended,
  {
    // The scripts of a page share their top-level names. tsc finds those that are undefined.
    rules: { 'no-undef': 'off', 'no-unused-vars': ['error', { vars: 'local' }], eqeqeq: 'error' },
  },
  { files: ['**/*.js'], languageOptions: { sourceType: 'script' } },
];
