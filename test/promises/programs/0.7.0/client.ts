import { type Deployment, type Input, RESOURCES, type RestClient, type Sendable } from "trimast/client";

export async function write(client: RestClient, sendable: Sendable<Deployment>, input: Input<Deployment>): Promise<readonly Deployment[]> {
  const deployments = client.resource(RESOURCES.deployments, "default");
  await client.apply([sendable, input]);
  await client.apply(sendable);
  return [await deployments.create(sendable), await deployments.update(input), await deployments.updateStatus(sendable)];
}
