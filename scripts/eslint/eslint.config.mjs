import js from '@eslint/js';
import globals from 'globals';

const MARKUP = '/^(innerHTML|outerHTML|insertAdjacentHTML|dangerouslySetInnerHTML|srcdoc)$/';

export default [
  js.configs.recommended,
  {
    languageOptions: { globals: globals.browser },
    rules: {
      eqeqeq: 'error',
      'no-console': 'error',
      'no-eval': 'error',
      'no-implied-eval': 'error',
      'no-new-func': 'error',
      'no-script-url': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
      // Globals of the window that a missing variable would silently resolve to.
      'no-restricted-globals': ['error', 'close', 'event', 'length', 'name', 'open', 'status', 'top'],
      'no-restricted-syntax': ['error', {
        selector: `Identifier[name=${MARKUP}], Literal[value=${MARKUP}]`,
        message: 'Text must never become markup; pass it to el() as a child.',
      }],
    },
  },
];
