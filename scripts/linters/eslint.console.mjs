// What eslint looks for in the web console. Read from build/eslint, where the packages are.
import js from "@eslint/js";
import hooks from "eslint-plugin-react-hooks";
import typescript from "typescript-eslint";

const WORDS = "/[A-Za-z]{2}/";
const SHOWN =
  "/^(action|add|alt|aria-label|body|description|dismiss|explanation|failed|hint|label|placeholder|submit|title)$/";
const literalTexts = [
  `JSXText[value=${WORDS}]`,
  `:matches(JSXElement, JSXFragment) > JSXExpressionContainer > Literal[value=${WORDS}]`,
  `:matches(JSXElement, JSXFragment) > JSXExpressionContainer > ConditionalExpression > Literal[value=${WORDS}]`,
  `:matches(JSXElement, JSXFragment) > JSXExpressionContainer > TemplateLiteral > TemplateElement[value.raw=${WORDS}]`,
  `JSXAttribute[name.name=${SHOWN}] > Literal[value=${WORDS}]`,
  `Property[key.name=/^(hint|label|title)$/] > Literal[value=${WORDS}]`,
  `CallExpression[callee.name=/^toast/] > Literal[value=${WORDS}]`,
].map((selector) => ({ selector, message: "Put the text into its screen's file in src/texts." }));

const MARKUP =
  "/^(innerHTML|outerHTML|insertAdjacentHTML|dangerouslySetInnerHTML|setHTMLUnsafe|createContextualFragment|srcdoc|srcDoc|DOMParser)$/";
const markup = [`Identifier[name=${MARKUP}]`, `JSXIdentifier[name=${MARKUP}]`].map((selector) => ({
  selector,
  message: "Text must never become markup.",
}));

const absentOverHttp = (property) => ({
  object: "crypto",
  property,
  message: "Browsers do not have it over plain HTTP.",
});

export default [
  js.configs.recommended,
  ...typescript.configs.strictTypeChecked,
  {
    languageOptions: {
      parserOptions: { project: "src/control/console/web/tsconfig.json", tsconfigRootDir: process.cwd() },
    },
    plugins: { "react-hooks": hooks },
    rules: {
      "react-hooks/rules-of-hooks": "error",
      "react-hooks/exhaustive-deps": ["error", { additionalHooks: "^useLoad$" }],
      "@typescript-eslint/no-confusing-void-expression": "off",
      "@typescript-eslint/restrict-template-expressions": ["error", { allowNumber: true }],
      eqeqeq: "error",
      "no-eval": "error",
      "no-new-func": "error",
      "no-restricted-globals": ["error", "alert", "confirm", "prompt", "fetch", "XMLHttpRequest"],
      "no-restricted-properties": ["error", ...["subtle", "randomUUID"].map(absentOverHttp)],
      "no-restricted-syntax": ["error", ...markup, ...literalTexts],
    },
  },
  { files: ["**/api/http.ts"], rules: { "no-restricted-globals": "off" } },
  { files: ["**/web/src/texts/**/*.ts"], rules: { "no-restricted-syntax": "off" } },
];
