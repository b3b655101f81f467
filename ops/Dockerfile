# An image with the `balsa` command. First make the package: npm run package
FROM node:26-slim
# build/ may also have the packages of earlier releases.
COPY package.json build/balsa-*.tgz /tmp/balsa/
RUN npm install --global --omit=optional /tmp/balsa/balsa-$(node -p 'require("/tmp/balsa/package.json").version').tgz
RUN rm -r /tmp/balsa && mkdir /data && chown node /data
USER node
ENTRYPOINT ["balsa"]
