# An image with the `balsa` command. First make the package: npm run package
FROM node:22-slim
COPY build/balsa-*.tgz /tmp/balsa.tgz
RUN npm install --global --omit=optional /tmp/balsa.tgz && rm /tmp/balsa.tgz && mkdir /data && chown node /data
USER node
ENTRYPOINT ["balsa"]
