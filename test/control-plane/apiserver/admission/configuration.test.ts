import { expect, test } from "vitest";
import { admissionSettings, parseAdmission } from "../../../../src/control-plane/apiserver/index.ts";

const parsed = (plugins: string) =>
  parseAdmission(`apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\nplugins: ${plugins}`, "f.yaml", () => {
    throw new Error("no such file");
  });
const security = (rest: string): string =>
  `[{name: PodSecurity, configuration: {apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration, ${rest}}}]`;

test("what is left out of Pod Security's settings is privileged, of the latest version", () => {
  const usual = { level: "privileged", version: Number.POSITIVE_INFINITY };
  expect(parsed(security("defaults: {warn: baseline, warn-version: v1.30}")).podSecurity?.defaults).toEqual({
    ...{ enforce: usual, audit: usual, warn: { level: "baseline", version: 30 } },
  });
});

test.each([
  ["[{name: Nothing}]", "f.yaml: plugins[0].name: there is no plugin Nothing"],
  ["[{name: Priority}, {name: Priority}]", "Priority is there twice"],
  ["[{name: Priority, configuration: {a: b}}]", "Priority takes no settings: leave them out"],
  ["[{name: PodNodeSelector, path: x}]", "f.yaml: plugins[0].path: no such file"],
  ["[{name: PodNodeSelector, configuration: {podNodeSelectorPluginConfig: {a: b}}}]", ".a: write labels such as disk=ssd"],
  [security("defaults: {enforce: strict}"), "defaults.enforce: write privileged, baseline or restricted"],
  [security("defaults: {warn-version: '1.30'}"), "defaults.warn-version: write latest, or a version such as v1.36"],
  [security("exemptions: {namespaces: [A]}"), "exemptions.namespaces[0]: A: "],
  [security("exemptions: {usernames: [a, a]}"), "exemptions.usernames[1]: a is there twice"],
  [security("exempt: {}"), "there is no exempt"],
  ["[{name: PodSecurity, configuration: {kind: PodSecurityConfiguration}}]", "write apiVersion: pod-security.admission.config.k8s.io/v1"],
  ["[{name: ImagePolicyWebhook, configuration: {imagePolicy: {}}}]", "imagePolicy.kubeConfigFile: name a kubeconfig"],
  [
    "[{name: ImagePolicyWebhook, configuration: {imagePolicy: {kubeConfigFile: k, allowTTL: 9999}}}]",
    "allowTTL: write a number up to 1800",
  ],
  [
    "[{name: ValidatingAdmissionPolicy, configuration: {kind: PolicyAdmissionConfiguration, kubeConfigFile: /k}}]",
    "kubeConfigFile: leave it out: policies ask no server",
  ],
])("%s is refused", (plugins, why) => {
  expect(() => parsed(plugins)).toThrow(why);
});

test("each sort of webhooks may have a kubeconfig of its own", () => {
  const of = (sort: string, file: string): string => `{name: ${sort}AdmissionWebhook, configuration: {kubeConfigFile: ${file}}}`;
  const file = parsed(`[${of("Mutating", "/m")}, ${of("Validating", "/v")}]`);
  expect(file).toMatchObject({ mutatingUsersAt: "/m", validatingUsersAt: "/v" });
  expect(admissionSettings({ enabled: [], disabled: [] }, file)).toEqual({ enabled: [], disabled: [] });
});

test.each([
  [["Nothing"], [], "enableAdmissionPlugins: there is no plugin Nothing"],
  [[], ["Nothing"], "disableAdmissionPlugins: there is no plugin Nothing"],
  [["PodSecurity"], ["PodSecurity"], "both name PodSecurity"],
  [[], ["PodSecurity"], "admissionConfig has settings of PodSecurity, which does not run"],
  [["EventRateLimit"], [], "EventRateLimit needs settings in admissionConfig"],
])("with %j enabled and %j disabled: %s", (enabled, disabled, why) => {
  expect(() => admissionSettings({ enabled, disabled }, parsed(security("defaults: {}")))).toThrow(why);
});
